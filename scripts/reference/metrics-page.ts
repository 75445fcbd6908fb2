/** Lists the metrics with their help texts. Many exist only on some servers, so this reads the sources. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { code, pageOf, tableOf } from './markdown.ts'

const METRIC = /\[\s*'((?:tickmesh|process|nodejs)_\w+)',\s*(['"])(.+?)\2/g

const INTRO = `A server has these at \`/metrics\`, as far as it uses their feature. Names that end with \`_total\` are counters. [Monitoring](../operations/monitoring.md) says how to read them, and which need an alert.`

export function metricsPage(root: string): string {
  const sources = globSync('server/src/operations/*-metrics.ts', { cwd: root })
  const found = sources.flatMap((file) => [...readFileSync(join(root, file), 'utf8').matchAll(METRIC)])
  const rows = found.map(([, name = '', , help = '']) => [code(name), help])
  return pageOf('Metrics', 'their help texts', [INTRO, tableOf(['metric', 'meaning'], rows.sort())])
}
