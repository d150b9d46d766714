#!/usr/bin/env node
import { model } from '../workers/simulator-model.ts';
import { runProcess } from './process.ts';

const worker = import.meta.url.endsWith('.ts') ? '../workers/worker.ts' : '../bin/worker.js';
await runProcess(model, new URL(worker, import.meta.url));
