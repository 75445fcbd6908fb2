/**
 * `npm run bench -- figures` measures the timed figures that the docs publish, and rewrites their tables and the chart.
 * Run it on an idle Linux machine, with the Node of the deployed image. `parts.ts` lists what it runs.
 *
 *   --only a,b     measures only these parts, and keeps the saved results of the others
 *   --write-only   measures nothing, and rewrites the docs from the saved results, if there are any, and the README's
 *                  headlines from the docs
 *   --quick        tries the parts with tiny settings. It has a results file of its own, and only prints the tables
 *
 * The exit code is 1 if a part has failed, or has an invalid measurement. The tables then say so, too.
 */
import { execFileSync } from 'node:child_process'
import { ensureServers } from '../../../scripts/install/servers.mjs'
import { nodeForUws } from '../../../scripts/rigs/node-for-uws.ts'
import { machineText } from '../markdown-table.ts'
import { option, readOptions } from '../options.ts'
import { problemText } from '../problem-text.ts'
import { finish, heading, progress } from '../report.ts'
import { commandOf, needsUws, PART_NAMES, type PartName, roundsOf } from './parts.ts'
import { type PartResult, readResults, saveResults } from './results.ts'
import { runBench } from './run-bench.ts'
import { checkMarkers, renderBlocks, writeDocs } from './write-docs.ts'

const ROOT = new URL('../../../', import.meta.url)

export async function run(args: readonly string[]): Promise<void> {
  const { only, writeOnly, quick } = readOptions(args, {
    only: option.list(PART_NAMES),
    writeOnly: option.flag,
    quick: option.flag,
  })
  if (writeOnly && only.length < PART_NAMES.length) throw new Error('--write-only measures nothing. Leave out --only.')
  const path = `test-output/figures${quick ? '-quick' : ''}.json`
  const results = readResults(new URL(path, ROOT))
  checkMarkers(ROOT)
  if (!writeOnly && (only.includes('restart') || only.includes('handover')) && ensureServers(['postgres']).length === 0)
    throw new Error('The parts "restart" and "handover" need PostgreSQL. Install it, or leave them out with --only.')
  for (const name of writeOnly ? [] : only) {
    const result = await measure(name, quick)
    results[name] = result
    saveResults(new URL(path, ROOT), results)
    progress(`${name} took ${result.seconds} s, and is saved in ${path}`)
  }
  // The docs are part of the package, so writing them between parts would make each part pack it again.
  if (!quick) writeDocs(ROOT, results)
  const { blocks, missing, invalid } = renderBlocks(results)
  for (const { file, text } of blocks) console.log(`\n${file}\n\n${text}`)
  if (missing.length > 0) console.log(`\nTables that need these unmeasured parts are unchanged: ${missing}`)
  if (invalid.length > 0) {
    console.error(`\nSome measurements failed or are invalid. Repeat them with --only ${invalid}`)
    process.exitCode = 1
  }
  finish(args, results)
}

async function measure(name: PartName, isQuick: boolean): Promise<PartResult> {
  const command = commandOf(name, isQuick)
  const node = needsUws(name) ? await nodeForUws() : { path: process.execPath, env: process.env }
  const machine = machineText(
    execFileSync(node.path, ['--print', 'process.versions.node'], { encoding: 'utf8' }).trim(),
  )
  const fromMs = performance.now()
  const outputs: PartResult['outputs'] = []
  while (outputs.length < (isQuick ? 1 : roundsOf(name))) {
    heading(`${name}: npm run bench -- ${command}`)
    const output = await runBench(command, node).catch(problemText)
    if (typeof output === 'string') console.error(output)
    outputs.push(output)
  }
  const seconds = Math.round((performance.now() - fromMs) / 1000)
  return { command, machine, date: new Date().toISOString().slice(0, 10), seconds, outputs }
}
