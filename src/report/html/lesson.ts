/** Renders a scenario's lesson, which is untrusted Markdown. */
import { Marked, type Tokens } from 'marked';
import { FilterXSS } from 'xss';
import { escaped, html, Markup } from './markup.ts';

/** Above these limits a lesson is shown as plain text: parsing is recursive and not linear. */
const MOST_CHARACTERS = 50_000;
const TOO_DEEP = /^(?:[ \t]*(?:>|[-+*][ \t]|\d+[.)][ \t])){33}/m;

const isWebAddress = (address: string): boolean => /^https?:/.test(address);

/** Treats raw HTML as ordinary text, drops images and keeps only http and https links. */
const MARKDOWN = new Marked({
  tokenizer: { html: () => undefined, tag: () => undefined },
  renderer: {
    link({ href, tokens }: Tokens.Link) {
      const text = this.parser.parseInline(tokens);
      return isWebAddress(href) ? `<a href="${escaped(href)}">${text}</a>` : text;
    },
    image: ({ text }: Tokens.Image) => escaped(text),
    checkbox: ({ checked }: Tokens.Checkbox) => (checked ? '[x] ' : '[ ] '),
  },
});

const PLAIN_TAGS =
  'blockquote br code del em h1 h2 h3 h4 h5 h6 hr li p pre strong table tbody thead tr ul';

/** The elements and attributes that Markdown produces. The sanitizer escapes all others. */
const SANITIZER = new FilterXSS({
  allowList: {
    ...Object.fromEntries(PLAIN_TAGS.split(' ').map((tag) => [tag, []])),
    a: ['href'],
    ol: ['start'],
    td: ['align'],
    th: ['align'],
  },
});

export function lessonMarkup(lesson: string): Markup {
  const plain = html`<pre class="wide">${lesson}</pre>`;
  if (lesson.length > MOST_CHARACTERS || TOO_DEEP.test(lesson)) return plain;
  try {
    return new Markup(SANITIZER.process(MARKDOWN.parse(lesson, { async: false })));
  } catch (error) {
    if (error instanceof RangeError) return plain; // nested too deeply in another way
    throw error;
  }
}
