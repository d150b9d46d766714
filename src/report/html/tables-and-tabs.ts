/** Tables, tabs and size limits that the sections of a page are made of. */
import { formatCount } from '../../kernel/format.ts';
import { type Content, html, type Markup } from './markup.ts';

/** Wraps content that scrolls sideways in a narrow window, also by keyboard. */
export function scrolling(content: Content): Markup {
  return html`<div class="wide" tabindex="0">${content}</div>\n`;
}

/** Renders rows below a header. Cells align right, except in the `text` columns. */
export function table(
  [head, ...rows]: readonly (readonly Content[])[],
  { text = [], kind = '' }: { text?: readonly number[]; kind?: string } = {},
): Markup {
  const align = (column: number) => (text.includes(column) ? html` class="text"` : null);
  const heads = head!.map((cell, i) => html`<th scope="col"${align(i)}>${cell}</th>`);
  const body = rows.map(([label, ...rest]) => {
    const cells = rest.map((cell, i) => html`<td${align(i + 1)}>${cell}</td>`);
    return html`<tr><th scope="row">${label!}</th>${cells}</tr>\n`;
  });
  return scrolling(html`<table class="${`figures ${kind}`.trim()}">
<thead><tr>${heads}</tr></thead><tbody>\n${body}</tbody></table>`);
}

export interface Tab {
  readonly label: Content;
  readonly body: Markup;
}

/** Shows one panel at a time, without a script. Print shows them all. `id` must be unique. */
export function tabs(id: string, all: readonly Tab[]): Markup {
  const parts = all.map(({ label, body }, i) => {
    const own = `${id}-${i}`;
    return html`<input type="radio" name="${id}" id="${own}"${i === 0 ? ' checked' : ''}>
<label for="${own}">${label}</label><div><h3>${label}</h3>${body}</div>\n`;
  });
  return html`<div class="tabs">${parts}</div>\n`;
}

/** Returns the first part, and those after it that keep the total within `bytes`. */
export function within<Part extends { body: Markup }>(bytes: number, parts: Part[]): Part[] {
  const encoder = new TextEncoder();
  let total = 0;
  return parts.filter(({ body }, i) => {
    total += encoder.encode(body.text).length;
    return i === 0 || total <= bytes;
  });
}

/** Says that `count` items are not on the page; null if there are none. */
export function leftOut(count: number, noun: string, advice = ''): Markup | null {
  if (count <= 0) return null;
  const what = `${formatCount(count)} more ${noun}${count === 1 ? ' is' : 's are'}`;
  return html`<p class="why">${what} not shown${advice && `; ${advice}`}.</p>\n`;
}

/** Says that `count` variants are not in a section. */
export function variantsLeftOut(count: number): Markup | null {
  return leftOut(count, 'variant', 'select them with --variant');
}
