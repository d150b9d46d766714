/** Reads the files that describe RDS and Aurora. Several of them complete each other. */
import type { Reader, SourceFile } from '../../reader.ts';
import { documentsOf, isYamlWith } from '../documents.ts';
import { addDeployment } from './deployment.ts';
import { readDescription } from './describe.ts';
import { inventoryOf } from './inventory.ts';
import { readTerraform } from './terraform.ts';

const TERRAFORM = /"(?:terraform_version|planned_values|resource_changes|root_module)"\s*:/;
const DESCRIPTION =
  /(?:"|^[ -]*)(?:DB(?:Instance|Cluster)(?:s|Identifier)|ParameterName)"?[ \t]*:(?:\s|["[])/m;

function isTerraform({ text }: SourceFile): boolean {
  return /^\s*\{/.test(text) && TERRAFORM.test(text);
}

export const awsReader: Reader = {
  kind: 'the JSON of `aws rds describe-db-instances` or `-clusters`, or of `terraform show -json`',
  recognizes(file) {
    const { text } = file;
    if (isTerraform(file)) return true;
    const isData = /^\s*[[{]\s*["[{]/.test(text) || isYamlWith(file, /^(?:DB\w+|Parameters):/m);
    return isData && DESCRIPTION.test(text) && !/\bType"?\s*:\s*["']?AWS::/.test(text);
  },
  read(file, draft) {
    const inventory = inventoryOf(draft);
    inventory.sources.push(file.name);
    for (const root of valuesOf(file)) {
      if (isTerraform(file)) readTerraform(root, file.name, draft);
      else readDescription(root, file.name, inventory);
    }
  },
  finish: addDeployment,
};

/** The YAML parser is slower, but reads `--output yaml` and locates errors without quoting. */
function valuesOf(file: SourceFile): unknown[] {
  try {
    return [JSON.parse(file.text)];
  } catch {
    return documentsOf(file);
  }
}
