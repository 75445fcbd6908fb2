/** `tickmesh new`: copies a starter game into a new folder. */
import { existsSync, readdirSync } from 'node:fs'
import { basename, relative, resolve, win32 } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { installerOf } from '@tickmesh/server/internal'
import { readArguments, TEXT } from '../commands/command-line.ts'
import { ProjectError } from '../project/project-error.ts'
import { copyStarter, nameProblem, type Starter, starters } from './starters.ts'

const DEFAULT_NAME = 'my-game'

export async function run(args: readonly string[]): Promise<number> {
  const { values, names } = readArguments(args, { starter: TEXT }, 1)
  const known = starters()
  const asked = values.starter === undefined ? undefined : starterCalled(values.starter, known)
  const name = names[0] ?? (await askName())
  const folder = resolve(name)
  checkFolder(folder)
  const starter = asked ?? (await askStarter(known))
  copyStarter(starter, folder)
  console.log(`\n${nextSteps(starter, relative(process.cwd(), folder))}\n`)
  return 0
}

function nextSteps({ name }: Starter, folder: string): string {
  const enter = folder === '' ? [] : [`  ${commandToEnter(folder)}`]
  const commands = ['install', 'run dev'].map((words) => `  ${installerOf(folder)} ${words}`)
  return [`Your game is ready, made from "${name}". To play it:`, '', ...enter, ...commands].join('\n')
}

/** On Windows, the shell may be cmd.exe, PowerShell or Git Bash. All three take `/` between folders. */
export function commandToEnter(folder: string, isWindows = process.platform === 'win32'): string {
  const path = isWindows ? folder.replaceAll('\\', '/') : folder
  // In cmd.exe, `cd` does not change the drive.
  const command = isWindows && win32.isAbsolute(path) ? 'pushd' : 'cd'
  if (/^[\w./:-]+$/.test(path)) return `${command} ${path}`
  // Most shells read these characters between double quotes, too. But cmd.exe knows no other quotes.
  const isSpecial = (isWindows ? /[$`]/ : /[$`"\\!]/).test(path)
  return isSpecial ? `${command} '${path.replaceAll("'", isWindows ? "''" : "'\\''")}'` : `${command} "${path}"`
}

function checkFolder(folder: string): void {
  const problem = nameProblem(basename(folder))
  if (problem !== undefined) throw new ProjectError(problem)
  const [file] = existsSync(folder) ? readdirSync(folder).filter((entry) => entry !== '.git') : []
  if (file === undefined) return
  throw new ProjectError(`The folder ${folder} is not empty: it contains "${file}". Choose another name.`)
}

function starterCalled(name: string, known: readonly Starter[]): Starter {
  const starter = known.find((one) => one.name === name)
  if (starter !== undefined) return starter
  throw new ProjectError(`There is no starter "${name}". Choose one of: ${known.map((one) => one.name).join(', ')}.`)
}

function canAsk(): boolean {
  return process.stdin.isTTY === true && process.stdout.isTTY === true
}

async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  try {
    return (await terminal.question(question)).trim()
  } finally {
    terminal.close()
  }
}

async function askName(): Promise<string> {
  if (!canAsk()) throw new ProjectError('Give your game a name: npx tickmesh new my-game')
  for (;;) {
    const name = (await ask(`Name of your game (${DEFAULT_NAME}): `)) || DEFAULT_NAME
    const problem = nameProblem(name)
    if (problem === undefined) return name
    console.log(problem)
  }
}

/** Without a terminal, the first starter is taken. */
async function askStarter(known: readonly Starter[]): Promise<Starter> {
  const [first] = known
  if (first === undefined)
    throw new ProjectError('Tickmesh has no starters here. Delete node_modules, and install again.')
  if (!canAsk()) return first
  for (const [index, { name, description }] of known.entries())
    console.log(`  ${index + 1}  ${name.padEnd(10)}${description}`)
  for (;;) {
    const answer = (await ask(`Which one to start from (1): `)) || '1'
    const starter = known[Number(answer) - 1] ?? known.find(({ name }) => name === answer)
    if (starter !== undefined) return starter
    console.log(`Type a number from 1 to ${known.length}.`)
  }
}
