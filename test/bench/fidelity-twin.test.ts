import { expect, test } from 'vitest';
import { applicationNames, readApplication } from '../../bench/fidelity/twin/application.ts';
import { bisect } from '../../bench/fidelity/twin/measure.ts';
import { twinOptions } from '../../bench/fidelity/twin/options.ts';
import { TWIN_HEADING, withTwin } from '../../bench/fidelity/twin/section.ts';

test.each(applicationNames())('%s has writes, and a statement for its missing index', (name) => {
  const { scripts, index } = readApplication(name);
  for (const { text, writes } of scripts) {
    expect(/^(INSERT|UPDATE|DELETE)\b/m.test(text), text).toBe(writes);
  }
  expect(scripts.some(({ text }) => text.includes(index.statementContains))).toBe(true);
});

test('the section is added once, and replaced from then on', () => {
  const first = withTwin('# Fidelity\n\n## Next\n', `${TWIN_HEADING}\nold\n`, '## Next\n');
  expect(first).toBe(`# Fidelity\n\n${TWIN_HEADING}\nold\n\n## Next\n`);
  expect(withTwin(first, `${TWIN_HEADING}\nnew\n`, '## Next\n')).toBe(first.replace('old', 'new'));
});

test.each([
  [['--application', 'none'], 'unknown application none'],
  [['--seconds', '0'], 'whole number'],
  [['--steps', 'truth'], 'the base step is needed'],
  [['--from', 'no-such-folder'], 'create it with --keep'],
])('%j is rejected', (words, message) => {
  expect(twinOptions(words)).toContain(message);
});

test.each([300, 990, 1600, 5000])(
  'the search from 100 to 1,000 finds a capacity of %i',
  async (real) => {
    const found = await bisect(100, 1000, async (rate) => rate <= real);
    // Five bisections of a factor of ten leave a factor of 1.075.
    expect(Math.max(found / real, real / found)).toBeLessThan(1.075);
  },
);
