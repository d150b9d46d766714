/** The fields of the form that compares designs. */
import { type ComponentChildren, h } from 'preact';
import type { DesignForm, FieldProblems, Offer, Question } from '../designs/protocol.ts';
import { button, problemList, select } from './widgets.ts';

interface FieldsProps {
  readonly form: DesignForm;
  readonly question: Question;
  readonly problems: FieldProblems;
  readonly onEdit: (change: Partial<Question>) => void;
}

type TextField = Exclude<keyof Question, 'designs'>;

export function QuestionFields({ form, question, problems, onEdit }: FieldsProps) {
  const problemOf = (key: keyof Question) =>
    problemList(problems[key] === undefined ? [] : [problems[key]], `${key}-problem`);
  const field = (key: TextField, label: string, hint: string, tag = 'input', more: object = {}) =>
    h(
      'div',
      { class: `field ${key}` },
      h('label', { for: `${key}-field` }, label),
      h(tag, {
        id: `${key}-field`,
        value: question[key],
        spellcheck: false,
        'aria-invalid': key in problems,
        'aria-describedby': `${key}-problem`,
        onInput: (event: Event) => onEdit({ [key]: (event.target as HTMLInputElement).value }),
        ...more,
      }),
      key in problems ? problemOf(key) : h('small', { class: 'why' }, hint),
    );
  const { designs } = question;
  const row = (name: string, index: number) =>
    designRow(form, name, index, designs.length > 1, (edited) =>
      onEdit({ designs: designs.flatMap((each, i) => (i === index ? (edited ?? []) : each)) }),
    );
  const unused = form.designs.find(({ name }) => !designs.includes(name)) ?? form.designs[0]!;
  const regions = form.regions.map((value) => h('option', { value }));
  return h(
    'div',
    { class: 'fields' },
    h(
      'fieldset',
      null,
      h('legend', null, 'Designs'),
      designs.map(row),
      problemOf('designs'),
      button('Add a design', () => onEdit({ designs: [...designs, unused.name] })),
    ),
    field('load', 'Load', 'Transactions per second at the peak'),
    field('reads', 'Read share', 'Transactions that only read'),
    field('data', 'Data size', 'Tables and indexes'),
    field('region', 'Region', 'Of AWS, Google Cloud or Azure', 'input', { list: 'regions' }),
    h('datalist', { id: 'regions' }, regions),
    field('requirements', 'Requirements (optional)', 'One check on each line', 'textarea', {
      rows: 2,
      placeholder: 'latency.p99 < 20ms\ncommits.lost == 0',
    }),
  );
}

/** One design with its additions. `onEdit` gets the new name, or null to remove the row. */
function designRow(
  form: DesignForm,
  name: string,
  index: number,
  isRemovable: boolean,
  onEdit: (name: string | null) => void,
): ComponentChildren {
  const [design, ...additions] = name.split('+') as [string, ...string[]];
  const edit = (...parts: string[]) => onEdit(parts.join('+'));
  const described = ({ name, summary }: Offer) => [name, `${name}: ${summary}`] as const;
  const label = `design ${index + 1}`;
  const chip = (addition: string, at: number) =>
    button(`+${addition} ×`, () => edit(design, ...additions.filter((_, i) => i !== at)), {
      'aria-label': `Remove ${addition} from ${label}`,
    });
  const offers = [['', 'Add…'] as const, ...form.additions.map(described)];
  return h(
    'div',
    { class: 'design-row' },
    select(`Design ${index + 1}`, design, form.designs.map(described), (picked) =>
      edit(picked, ...additions),
    ),
    additions.map(chip),
    select(`Add to ${label}`, '', offers, (picked) => edit(design, ...additions, picked)),
    button('Remove', () => onEdit(null), {
      'aria-label': `Remove ${label}`,
      disabled: !isRemovable,
    }),
  );
}
