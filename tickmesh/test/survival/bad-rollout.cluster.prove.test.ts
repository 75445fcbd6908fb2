import { survivalSuite } from './survival-suite.ts'

for (const fault of ['throws', 'crashes', 'hangs'])
  survivalSuite('three shards', 'SQLite', `a rolling release that ${fault}, and stops itself`)
