/**
 * The types that depend on which components exist. The language imports no component, so the
 * catalog adds them to `CatalogTypes` by declaration merging (`components/language.ts`).
 */
import type { z } from 'zod';
import type { Timing } from '../faults/fault.ts';

// biome-ignore lint/suspicious/noEmptyInterface: the catalog declares the members
export interface CatalogTypes {}

type Declared<Key, Default> = Key extends keyof CatalogTypes ? CatalogTypes[Key] : Default;

/** The schemas of the keys that components add to a scenario file. */
export type ComponentSections = Declared<'sections', Record<never, never>>;
/** The fields that components add to `Scenario`. */
export type ComponentFields = Declared<'fields', Record<never, never>>;
/** The connection targets that components offer. */
export type ComponentTarget = Declared<'target', never>;
/** The schema of `servers.NAME.storage`. */
export type StorageSchema = Declared<'storage', z.ZodType<{ readonly kind: string }>>;
/** The schema of each fault's value, by kind. */
export type FaultSchemas = Declared<'faultSchemas', Record<'crash', z.ZodType>>;
export type FaultKind = keyof FaultSchemas;
/** One resolved fault of a schedule. */
export type Fault = Declared<'fault', Timing & { readonly kind: FaultKind }>;
