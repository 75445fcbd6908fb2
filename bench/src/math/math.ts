/**
 * `npm run bench -- math`: what `tickmesh/deterministic-math` costs, in CPU time. Each figure is the fastest of 15 rounds.
 *
 * Node runs the calls with its own `Math`, replaces that, and runs them again. In Chromium, a page with each `Math` takes
 * turns, and only the main thread counts. A frame rotates 1,000 objects and runs the library's WebGL renderer, whose draw
 * calls are skipped.
 */
import { fileURLToPath } from 'node:url'
import { replaceMath } from '@tickmesh/shared/internal'
import { build, defaultClientConditions, type Rollup } from 'vite'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { OPAQUE_MATH } from '../../../tickmesh/src/vite/deterministic-math-hoister.ts'
import { cpuMs } from '../cpu-time.ts'
import { readOptions } from '../options.ts'
import { finish, heading, table } from '../report.ts'
import { CALLS, repeat } from './workloads.ts'

const ROUNDS = 15
const SIDES = ['engineNs', 'deterministicNs'] as const

type Side = (typeof SIDES)[number]
type Note = (name: string, side: Side, ns: number) => void

function measureNode(note: Note): void {
  for (const side of SIDES) {
    if (side === 'deterministicNs') replaceMath()
    for (let round = 0; round < ROUNDS; round++)
      for (const workload of CALLS)
        note(`Node: ${workload[0]}`, side, (1e6 * cpuMs(() => repeat(workload))) / workload[1])
  }
}

async function pageScript(side: Side): Promise<string> {
  const entry = fileURLToPath(new URL('math-page.ts', import.meta.url))
  const [{ output }] = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    define: { 'process.env.NODE_ENV': '"production"', ...(side === 'deterministicNs' && OPAQUE_MATH) },
    build: { write: false, lib: { entry, formats: ['iife'], name: 'bench' } },
  })) as [Rollup.RollupOutput]
  return output[0].code
}

async function measureChromium(note: Note): Promise<void> {
  const browser = skipWebGl(await launchChromium('--enable-unsafe-swiftshader'))
  async function open(side: Side): Promise<() => Promise<void>> {
    const page = await (await browser.newContext()).newPage()
    await page.addScriptTag({ content: await pageScript(side) })
    const names = await page.evaluate<string[]>(`setUp(${side === 'deterministicNs'})`)
    const session = await page.context().newCDPSession(page)
    await session.send('Performance.enable')
    const seconds = async () =>
      (await session.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'ThreadTime')?.value ??
      Number.NaN
    return async () => {
      for (const [at, name] of names.entries()) {
        const before = await seconds()
        const calls = await page.evaluate<number>(`repeat(workloads[${at}])`)
        note(`Chromium: ${name}`, side, (1e9 * ((await seconds()) - before)) / calls)
      }
    }
  }
  try {
    const pages = await Promise.all(SIDES.map(open))
    for (let round = 0; round < ROUNDS; round++) for (const measure of pages) await measure()
  } finally {
    await browser.close()
  }
}

export async function run(args: readonly string[]): Promise<void> {
  readOptions(args, {})
  heading('Deterministic Math: ns of CPU for each call')
  const results: Record<string, Record<Side, number>> = {}
  const note: Note = (name, side, ns) => {
    results[name] ??= { engineNs: Number.POSITIVE_INFINITY, deterministicNs: Number.POSITIVE_INFINITY }
    results[name][side] = Math.min(results[name][side], Math.round(ns))
  }
  measureNode(note)
  await measureChromium(note)
  const rows = Object.entries(results).map(([name, { engineNs, deterministicNs }]) =>
    [name, engineNs, deterministicNs, (deterministicNs / engineNs).toFixed(2)].map(String),
  )
  table([['', 'engine', 'deterministic', 'ratio'], ...rows])
  finish(args, { results })
}
