/** The `questions` section, which `pgherd play` shows as lessons. */
import { z } from 'zod';
import {
  comparison,
  count,
  duration,
  flag,
  oneOrMore,
  optional,
  section,
  text,
  word,
} from './values.ts';

/** Two lines under the diagrams, at 1280 by 720. */
const LONGEST_CAPTION = 220;

export const sentence = z
  .string()
  .trim()
  .min(1, 'is empty; write the text to show')
  .max(10_000, 'has more than 10,000 characters; shorten it');

const choice = section('a choice', {
  text: text.describe('the answer as the student reads it'),
  right_if: oneOrMore(comparison).describe(
    'the comparisons that must all be true at the end for this choice to be right; with two ' +
      'sides, write metrics as base.METRIC or variants.NAME.METRIC',
  ),
});

const moment = section('a moment', {
  caption: sentence
    .max(LONGEST_CAPTION, `has more than ${LONGEST_CAPTION} characters; split it into two moments`)
    .describe(`the text to show during the pause, up to ${LONGEST_CAPTION} characters`),
  side: optional(text, 'the side on which the moment must have happened; default every side'),
  at: optional(duration, 'the time of the pause; with `event` or `when`, its earliest time'),
  event: optional(text, 'an event that must have occurred, such as fault.began or server.promoted'),
  count: optional(count(1), 'how often the event must have occurred; default 1'),
  when: optional(
    oneOrMore(comparison),
    'comparisons that must all be true of current values: gauges without a suffix, ' +
      'commits.lost, commits.at_risk, commits.waiting, split_brain.servers, or the last ' +
      "second's throughput.tps, latency.p50 and latency.p99",
  ),
  decisive: optional(flag, 'whether the answer shows this frame instead of the last; default off'),
});

const figure = section('a figure', {
  label: sentence.describe('the name of the row'),
  metric: text.describe('the metric to show for each side, such as commits.lost'),
});

const headline = section('a headline', {
  label: sentence.describe('the words beside the figure, such as "acknowledged commits lost"'),
  metric: text.describe('the metric to show, such as commits.lost'),
});

const detail = word(
  'wal_position',
  'wal_bar',
  'wal_rate',
  'lag',
  'waiting_commits',
  'commits_at_risk',
  'xmin',
  'dead_tuples',
  'connections',
  'statements',
  'lease',
  'quorums',
  'latency',
  'commit',
  'query',
);

/** A gauge or label of the player that a lesson can show. */
export type Detail = z.output<typeof detail>;

const view = word('wal', 'snapshots', 'buffers', 'elections', 'sessions');

/** A view of the inside of the servers. */
export type ViewName = z.output<typeof view>;

const message = section('a message', {
  source: sentence.describe('where the message appears, such as "Server log"'),
  match: optional(
    sentence,
    'a part of an error or log line of the run; each side shows its latest such message',
  ),
  text: optional(sentence, 'instead of `match`, an example of a message that the model lacks'),
});

const experiment = section('an experiment', {
  prompt: sentence.describe('the suggestion as the student reads it'),
  side: optional(text, 'the side to change; default the first'),
  set: z.record(z.string(), z.unknown()).describe('one value to change, by dotted path'),
  expect: optional(
    oneOrMore(comparison),
    'the outcome of the changed run; base.METRIC and variants.NAME.METRIC are unchanged',
  ),
  explanation: optional(sentence, 'the reason for the outcome, shown if `expect` is true'),
});

export const question = section('a question', {
  title: optional(
    sentence,
    "the heading of the lesson; default the scenario's title, with the id if several have none",
  ),
  opening: optional(
    z.union([z.string(), z.record(z.string(), z.unknown())], {
      error: 'must be a scenario with `steps`, or the name of its file',
    }),
    'a scenario with `steps` that comes before the question: written here, in a file beside ' +
      "this one, or bundled; default this scenario's own steps, before its first question",
  ),
  close_up: optional(
    word('commit', 'page', 'election'),
    'instead of `opening`, a bundled tiny run that follows one commit, page or election',
  ),
  sides: optional(
    z.array(text).min(1, 'needs a variant, or base').max(2, 'the player shows at most two sides'),
    'one or two variants to play, each under its title; default base',
  ),
  setup: optional(sentence, 'the situation, shown before the question'),
  terms: optional(
    z.record(z.string(), sentence),
    'the terms that the lesson introduces, each with its definition',
  ),
  ask: sentence.describe('the question, which the student answers before playback'),
  choices: z
    .array(choice)
    .min(2, 'needs at least two choices')
    .max(6, 'can have at most six choices')
    .describe('two to six answers; the runs decide which is right'),
  watch: optional(sentence, 'what to look at during playback'),
  headline: optional(
    headline,
    'the large figure on each side; default the first of `figures`, or else the first metric ' +
      'that the choices compare',
  ),
  view: optional(view, 'the inside view that each side shows; default the topology'),
  show: optional(
    z.array(detail),
    'the gauges and labels to show, where `commit` is the steps of one commit and `query` is ' +
      'the parts of one query on each shard; default all of them but `query`',
  ),
  moments: optional(
    z.array(moment).max(50),
    'pauses with a caption, each at the first frame that meets all of its conditions',
  ),
  chart: optional(text, 'a chart to open instead of the event log, such as latency.p50'),
  figures: optional(
    z.array(figure).max(20),
    "the results to show with the answer; default the scenario's `figures`",
  ),
  explanation: optional(sentence, 'the reason for the result, shown with the answer'),
  message: optional(message, 'the error or log message that a real system prints'),
  query: optional(sentence, 'the SQL that shows the same on a real server, shown with the answer'),
  experiment: optional(experiment, 'a change to suggest after the answer'),
});

export type Question = z.output<typeof question>;
