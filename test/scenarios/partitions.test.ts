import { judgeFolder } from './bundled.ts';

judgeFolder('partitions', {
  'prune-vs-fanout base': 0.1,
  'prune-vs-fanout weeks': 0.1,
  'subplans-removed version-10': 0.1,
  'unpartition base': 0.5,
  'unpartition by-month': 0.5,
});
