import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { CPU_COLUMN, figureOf, peersChart, peersOf } from './peers-chart.ts'

const peers = peersOf(readFileSync(new URL('../benchmarks/servers.md', import.meta.url), 'utf8'))

test('the chart shows the published figures; run this file with --update to redraw it', async () => {
  // The other frameworks run on Node's usual WebSocket library, so the chart leaves out uWebSockets.js.
  const charted = peers.filter(({ name }) => !name.includes('uWebSockets.js'))
  await expect(peersChart(charted)).toMatchFileSnapshot('../pictures/peers.svg')
})

test('each published CPU ratio is the quotient of the figures in its table', () => {
  const [baseline = Number.NaN] = peers.map((peer) => figureOf(peer, CPU_COLUMN))
  const published = peers.map((peer) => figureOf(peer, 'against hand-written on `ws`').toFixed(2))
  expect(published).toEqual(peers.map((peer) => (figureOf(peer, CPU_COLUMN) / baseline).toFixed(2)))
})
