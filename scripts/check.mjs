#!/usr/bin/env node
/**
 * `npm run check`: checks format, types, unused code, packages and code rules, but runs no tests. All steps run, even
 * after one has failed. Only failed steps show their output, and the last line names them.
 */
import { spawn } from 'node:child_process'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const colours =
  process.env.NO_COLOR === undefined && (process.stdout.isTTY === true || process.env.FORCE_COLOR !== undefined)

/** These only read, and several use one core, so they run at the same time. */
const reading = [
  { name: 'format and lint (Biome)', command: 'biome check --error-on-warnings' },
  {
    name: 'types of shared, server, client and starters (tsc)',
    command: 'turbo run typecheck --continue --output-logs=errors-only',
  },
  { name: 'types of tickmesh, tests, benches and examples (tsc)', command: 'tsc -p test/tsconfig.json' },
  { name: 'types of the scripts (tsc)', command: 'tsc -p tsconfig.json' },
  { name: 'unused code (knip)', command: 'knip' },
  {
    name: 'reference',
    command: 'node --conditions=source scripts/reference/main.ts --check',
  },
  { name: 'code rules', command: 'node scripts/checks/code-rules.ts' },
]
/** Runs after the other steps, because it replaces the folders `dist`, to which imports may lead. */
const build = {
  name: 'build and what would be published (publint)',
  command: 'turbo run publint --continue --output-logs=errors-only',
}

/**
 * @param {number} colour an ANSI code
 * @param {string} text
 */
function paint(colour, text) {
  return colours ? `\u001b[${colour}m${text}\u001b[0m` : text
}

/**
 * Runs the command of one step. Resolves with what it printed and whether it succeeded.
 * @param {string} command
 * @returns {Promise<{ passed: boolean, output: string }>}
 */
function run(command) {
  const [program = '', ...args] = command.split(' ')
  const path = [join(root, 'node_modules', '.bin'), process.env.PATH].join(delimiter)
  const env = { ...process.env, PATH: path, TURBO_TELEMETRY_DISABLED: '1', ...(colours ? { FORCE_COLOR: '1' } : {}) }
  const child = spawn(program, args, {
    cwd: root,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32',
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8')
    stream.on('data', (text) => {
      output += text
    })
  }
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ passed: false, output: `${output}${error.message}\n` }))
    child.on('close', (code) => resolve({ passed: code === 0, output }))
  })
}

/** @type {string[]} */
const failed = []

/** @param {{ name: string, command: string }} step */
async function check({ name, command }) {
  const startedAt = Date.now()
  const { passed, output } = await run(command)
  const seconds = paint(2, `${((Date.now() - startedAt) / 1000).toFixed(1)} s`)
  console.log(`${passed ? paint(32, '✓') : paint(31, '✗')} ${name} ${seconds}`)
  if (passed) {
    for (const line of output.split('\n')) if (line.startsWith('⚠')) console.log(`  ${line}`)
    return
  }
  failed.push(name)
  console.log(`${paint(2, `$ ${command}`)}\n${output.trimEnd()}\n`)
}

await Promise.all(reading.map(check))
await check(build)

const steps = [...reading, build]
if (failed.length === 0) {
  console.log(paint(32, `check: all ${steps.length} steps passed`))
} else {
  console.log(paint(31, `check: ${failed.length} of ${steps.length} steps failed: ${failed.join('; ')}`))
  process.exitCode = 1
}
