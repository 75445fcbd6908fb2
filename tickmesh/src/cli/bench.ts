/** `tickmesh bench`: measures the game of this folder, on bad networks or under load. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { compareResults } from '../commands/bench/compare-results.ts'
import { showComparison } from '../commands/bench/comparison-text.ts'
import type { LoadResult } from '../commands/bench/load/load-result.ts'
import { showLoad } from '../commands/bench/load/print-results.ts'
import { runLoad } from '../commands/bench/load/run-load.ts'
import type { GameResult } from '../commands/bench/network-grid/game-result.ts'
import { showGrid } from '../commands/bench/network-grid/print-results.ts'
import { runGrid } from '../commands/bench/network-grid/run-grid.ts'
import { readJson, readOwnResult } from '../commands/bench/read-result.ts'
import { BUILT_GAME } from '../project/build-output-paths.ts'
import { findGameFile } from '../project/game-module.ts'
import { serverDirOf } from '../project/own-client.ts'
import { ProjectError } from '../project/project-error.ts'
import { USUAL_GRID } from '../traces/network-conditions.ts'
import { BENCH_HELP, type BenchOptions, readBenchOptions } from './bench-options.ts'
import { stopWithNpm } from './stop-with-npm.ts'

type Result = GameResult | LoadResult

/** Since the start of the process. The rest of a minute is for a match that takes longer than expected, and the report. */
const GRID_UNTIL_MS = 53_000
const STAND_INS = 'The bench calls no effects of the game. Handlers in rules.answers get a refusal.'
const REAL_SERVER = "The server takes the bench's clients for real players: it saves them, and calls its effects."

export async function run(args: readonly string[]): Promise<number> {
  if (args.includes('--help')) {
    console.log(BENCH_HELP)
    return 0
  }
  const options = readBenchOptions(args)
  const old = await readOld(options)
  process.env.NODE_ENV = 'production'
  // Listeners for `exit` end the workers and remove the build. A signal would skip them.
  process.once('SIGINT', () => process.exit(130))
  process.once('SIGTERM', () => process.exit(143))
  stopWithNpm()
  if (!options.json) console.log(options.load?.url === undefined ? STAND_INS : REAL_SERVER)
  const result = await measure(options, old)
  await deliver(result, old, options)
  return result.kind === 'load' && result.playersHeld === 0 ? 1 : 0
}

async function readOld({ compare, load }: BenchOptions): Promise<Result | undefined> {
  if (compare === undefined) return undefined
  const json = await readJson(compare).catch(() => {
    throw new ProjectError(`--compare is "${compare}", which is no JSON file. Write one first: --out ${compare}`)
  })
  return readOwnResult(json, load === undefined ? 'game' : 'load', compare)
}

async function measure(options: BenchOptions, old: Result | undefined): Promise<Result> {
  const { load, conditions, device } = options
  // A comparison plays the same match as the old result.
  const before = old?.kind === 'game' ? old : undefined
  const seed = options.seed ?? before?.seed ?? 1
  const choices = { ...options.choices, seed, file: await gameFile(options) }
  if (load !== undefined) return await runLoad({ ...load, choices })
  const seconds = options.seconds ?? before?.secondsPerCell
  const networks = (conditions ?? before?.cells ?? USUAL_GRID).map((one) => ({ ...one, ...(device && { device }) }))
  const untilMs = seconds === undefined && conditions === undefined ? GRID_UNTIL_MS : Number.POSITIVE_INFINITY
  return await runGrid({ choices, conditions: networks, seconds, untilMs })
}

/** The grid measures the sources as they are now. A load test needs the same build as its server. */
async function gameFile({ load }: BenchOptions): Promise<string> {
  const built = join(serverDirOf(), BUILT_GAME)
  if (load !== undefined && existsSync(built)) return resolve(built)
  if (load !== undefined && load.url === undefined)
    throw new ProjectError(`${built} is missing. Run "npx tickmesh build" first.`)
  const root = process.cwd()
  const source = findGameFile(root)
  const { checkViteVersion } = await import('../vite/vite-version.ts')
  checkViteVersion()
  const { buildServer } = await import('../vite/load-game-version.ts')
  // Inside the project, the build finds the project's packages.
  const scratch = mkdtempSync(join(root, '.tickmesh-bench-'))
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))
  writeFileSync(join(scratch, '.gitignore'), '*\n')
  const server = join(scratch, 'server')
  mkdirSync(server)
  await buildServer(root, server, source)
  return join(server, BUILT_GAME)
}

async function deliver(result: Result, old: Result | undefined, { json, out, html }: BenchOptions): Promise<void> {
  const comparison = old && compareResults(old, result)
  const text = `${JSON.stringify({ ...result, comparison })}\n`
  if (json) process.stdout.write(text)
  else {
    if (result.kind === 'game') showGrid(result)
    else showLoad(result)
    if (comparison !== undefined) showComparison(comparison)
  }
  if (out !== undefined) writeFileSync(out, text)
  if (html === undefined) return
  const { renderReport } = await import('../commands/bench/report-page/render-report.ts')
  writeFileSync(html, await renderReport(result, comparison))
  console.error(`\nThe report is in ${html}.`)
}
