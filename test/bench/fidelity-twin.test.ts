import { expect, test } from 'vitest';
import { applicationNames, readApplication } from '../../bench/fidelity/twin/application.ts';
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
