import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { lawSeed } from '../../scripts/shared/seeds.ts';
import { lessonMarkup } from '../../src/report/html/lesson.ts';

const rendered = (markdown) => lessonMarkup(markdown).text;

test('Markdown is rendered', () => {
  expect(rendered('a **b** `c < d` [e](https://example.org/?f&g)')).toBe(
    '<p>a <strong>b</strong> <code>c &lt; d</code> ' +
      '<a href="https://example.org/?f&amp;g">e</a></p>\n',
  );
  expect(rendered('| a |\n| - |\n| b |')).toContain('<td>b</td>');
});

test('HTML is shown as text, also after an element that starts a raw block', () => {
  expect(rendered('a <kbd> <img/src=x onerror=alert(1)> </kbd> b')).toBe(
    '<p>a &lt;kbd&gt; &lt;img/src=x onerror=alert(1)&gt; &lt;/kbd&gt; b</p>\n',
  );
});

test('no mix of Markdown and HTML produces anything but plain elements and web links', async () => {
  const piece = fc.constantFrom(
    ...['<kbd>', '<script>', '<pre>', '<img/src=x ', 'onerror=x', '<a href="', '>', '<!--', '"'],
    ...['[a](', '![a](', 'javascript:x', 'https://e.org', ')', '```', '\n', '\n\n', ' ', '- [x] '],
  );
  const allowed = /<\/?(?:p|pre|code|br|ul|li|blockquote|a|a href="https?:[^"<>]*"|a href)>/g;
  const property = fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
    expect(rendered(pieces.join('')).replace(allowed, '')).not.toMatch(/[<>]/);
  });
  await fc.assert(property, { seed: lawSeed(1), numRuns: 1000 });
});

test('a lesson that is nested too deeply is shown as plain text', () => {
  expect(rendered(`${'>'.repeat(20_000)} deep`)).toMatch(/^<pre class="wide">(&gt;)+ deep<\/pre>$/);
});
