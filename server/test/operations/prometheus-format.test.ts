/** Prometheus's own client is the reference for the text format. */
import { Counter, Gauge, Registry } from '@prometheus-io/client'
import { expect, it } from 'vitest'
import { METRICS_CONTENT_TYPE, metricText } from '../../src/operations/prometheus-format.ts'

it('writes the same text as the official client, also for odd labels and numbers', async () => {
  const registry = new Registry()
  const about = { help: 'A "b" \\ c\nd', labelNames: ['key'], registers: [registry] }
  const figures = Object.entries({ '': 0, 'a"b': 1e21, 'a\\n': -1e-9, 'a\nö': Infinity, '},': -Infinity })
  const gauge = new Gauge({ ...about, name: 'odd' })
  for (const [key, value] of figures) gauge.set({ key }, value)
  new Counter({ ...about, name: 'empty_total' })
  new Counter({ ...about, name: 'plain_total' }).inc(3)
  const texts = [
    metricText(['odd', about.help, figures, 'key']),
    metricText(['empty_total', about.help, [], 'key']),
    metricText(['plain_total', about.help, 3]),
  ]
  expect(texts.join('\n')).toBe(await registry.metrics())
  expect(METRICS_CONTENT_TYPE).toBe(registry.contentType)
})
