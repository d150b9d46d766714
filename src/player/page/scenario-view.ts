/** The page of `pgherd play FILE`: one variant, or two side by side. */
import { type ComponentChildren, h } from 'preact';
import { useEffect } from 'preact/hooks';
import type { PlayerData } from '../protocol.ts';
import { Dock } from './dock.ts';
import { PresentButton } from './presenting.ts';
import { Results } from './results.ts';
import { saveButton } from './settings.ts';
import type { Side, SideOptions } from './side.ts';
import { SideView } from './side-view.ts';
import { usePlayback } from './use-playback.ts';
import { button, Panel, select } from './widgets.ts';

interface ScenarioProps {
  readonly data: PlayerData;
  /** The initial speed, if not the default for the run's duration. */
  readonly speed?: number;
  /** Links for the header. */
  readonly nav?: ComponentChildren;
}

export function ScenarioView({ data, speed, nav }: ScenarioProps) {
  const scenario = data.scenarios[0]!;
  const { variants, lessonHtml } = scenario;
  const optionsOf = (variant: string): SideOptions => ({
    scenario,
    variant,
    label: variants.find(({ name }) => name === variant)!.label,
    seed: data.seed,
  });
  const playback = usePlayback(data.variants.map(optionsOf), true);
  useEffect(() => {
    if (speed !== undefined) playback.setSpeed(speed);
    playback.setPlaying(!matchMedia('(prefers-reduced-motion)').matches);
  }, []);
  const { sides } = playback;

  const toggleSecond = () => {
    const other = variants.find(({ name }) => name !== sides[0]!.options.variant) ?? variants[0]!;
    playback.setSide(1, sides.length > 1 ? null : optionsOf(other.name));
  };
  const names = variants.map(
    ({ name, label, title }) =>
      [name, ![name, scenario.title, ''].includes(title) ? `${label}: ${title}` : label] as const,
  );
  const sideView = (side: Side, index: number) => {
    const { variant } = side.options;
    const name =
      variants.length > 1
        ? select('Variant', variant, names, (picked) => playback.setSide(index, optionsOf(picked)))
        : h('h2', null, side.options.label);
    return h(SideView, { playback, side, heading: [name, saveButton(side)] });
  };
  // `lessonHtml` was sanitized when the page was written.
  const about = () => h('div', { class: 'about', dangerouslySetInnerHTML: { __html: lessonHtml } });
  const views = {
    ...(scenario.lesson && { About: about }),
    Results: () => h(Results, { playback }),
  };
  const preferred = playback.hasEnded ? 'Results' : 'About';
  const title = scenario.title || scenario.name;
  return h(
    'main',
    { class: 'screen' },
    h(
      'header',
      null,
      h('h1', { title }, title),
      nav,
      button('Side by side', toggleSecond, { 'aria-pressed': sides.length > 1 }),
      h(PresentButton, null),
    ),
    h('div', { class: 'stage' }, sides.map(sideView)),
    h(Dock, { playback, firstPanel: h(Panel, { views, preferred }) }),
  );
}
