import { expect } from 'vitest';

/** Expects a summary of designs to fit one screen, and to be brief apart from its changes. */
export function expectBriefSummary(text: string): void {
  const paragraphs = text.split('\n\n');
  const hasChanges = /^`\S+`\s(costs\s(about|\$)|has\sno\sprice)/.test(paragraphs[1] ?? '');
  const rest = paragraphs.toSpliced(1, Number(hasChanges)).join('\n\n');
  expect(text.split('\n').length).toBeLessThanOrEqual(45);
  expect(rest.split('\n').length).toBeLessThanOrEqual(40);
  expect(rest.split(/\s+/).length).toBeLessThanOrEqual(350);
}
