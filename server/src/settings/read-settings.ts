/** Reads the options of `serve` from a command line and from environment variables. */

import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { parseArgs } from 'node:util'
import { NetError } from '@tickmesh/shared'
import { messageOf, nearestName } from '@tickmesh/shared/internal'
import { bySource } from '../env/env-files.ts'
import { bare, utf8Text, type Variables, withHome } from '../env/normalize-setting.ts'
import { checkedPath } from '../env/validate-path.ts'
import { serverLog } from '../operations/server-log.ts'
import { type Ignored, ignoredVariables, isOfKubernetes, variableFor } from './env-variables.ts'
import { mergedOptions, type Options } from './merged-options.ts'
import type { ServeOptions } from './serve-options.ts'
import { SETTINGS, type Setting } from './settings-table.ts'
import { isList, onOrOff, type ValueParser } from './value-parsers.ts'

export type { Variables }

/** Where a value was found, for error messages: `--port`, or `the variable TICKMESH_PORT`. */
interface Given {
  readonly from: string
  readonly text: string
  /** The paths of the files that had the text. */
  readonly files?: readonly string[]
  /** The flag or variable that names a file for the same setting, but has no effect. */
  readonly beaten?: string | undefined
}

/**
 * Returns the options of `serve` that the flags and variables set, on top of `options`, which are the program's own.
 * Flags win over variables, and both over `options`. Throws BAD_ARGUMENT, which names the flag or variable.
 * Logs a warning about variables that look like settings, but have no effect.
 *
 *     const options = readSettings(process.argv.slice(2), process.env, { port: 8080, maxRooms: 50 })
 *     const server = await serve(game, rules, options)
 *
 * `node server.js --port 80 --trusted-proxies loopback` then works as `settingsHelp()` describes it, and so does the
 * variable TICKMESH_PORT.
 */
export function readSettings(
  args: readonly string[],
  variables: Variables = {},
  options: ServeOptions = {},
): ServeOptions {
  const { merged, ignored } = examineSettings(args, variables, options)
  if (ignored.length > 0) {
    // The warning is written at every log level: an ignored variable may be the one that was to protect the server.
    const message = ignored.map(({ problem, remedy }) => `${problem} ${remedy}`).join(' ')
    serverLog({ ...options, logLevel: 'warn' }).log({ level: 'warn', event: 'variable-ignored', message })
  }
  return withBootstrapList(options.cluster === undefined ? withClusterHost(merged) : merged)
}

export interface SecretFile {
  /** The flag that names the file. */
  readonly flag: string
  readonly path: string
}

/** The doctor skips them: the program that it examines may have flags of its own. */
type UnknownFlags = 'refuse' | 'skip'

interface ExaminedSettings {
  readonly merged: ServeOptions
  /** What was given, but has no effect. */
  readonly ignored: readonly Ignored[]
  /** The files from which keys and tokens were read. */
  readonly secretFiles: readonly SecretFile[]
}

/**
 * Reads the settings, and says what it met on the way. A wrong setting of a `.env` file is ignored and not refused,
 * because such files also serve other programs, such as Docker Compose.
 */
export function examineSettings(
  args: readonly string[],
  variables: Variables,
  options: ServeOptions,
  unknownFlags: UnknownFlags = 'refuse',
): ExaminedSettings {
  const flags = readFlags(args, unknownFlags)
  const { real, ofFiles } = bySource(variables)
  const ignored = [...ignoredVariables(variables)]
  const found = new Map<string, Given & { readonly value: unknown; readonly isOfFile: boolean }>()
  const passes = (step: () => void): boolean => {
    try {
      step()
      return true
    } catch (error) {
      if (!(error instanceof NetError)) throw error
      ignored.push({
        problem: `The server ignores a setting of a .env file: ${error.text.slice(0, -error.remedy.length).trim()}`,
        remedy: error.remedy,
      })
      return false
    }
  }
  for (const [path, setting] of SETTINGS) {
    const take = (given: Given | undefined, isOfFile: boolean) =>
      given && found.set(path, { ...given, value: readValue(setting, given), isOfFile })
    take(flagText(setting, flags) ?? variableText(setting, real), false)
    if (found.has(path)) continue
    // Without its database, the server would save in another database.
    if (path === 'database') take(variableText(setting, ofFiles), true)
    else passes(() => take(variableText(setting, ofFiles), true))
  }
  for (;;) {
    const given: Options = {}
    for (const [path, { value }] of found) put(given, path.split('.'), value)
    const merged = mergedOptions(options, given)
    const needy = [...found].find(
      ([path, { from, isOfFile }]) => isOfFile && !passes(() => checkNeeds(path, from, merged, options)),
    )
    // Other settings may need the setting that is dropped.
    if (needy !== undefined && found.delete(needy[0])) continue
    for (const [path, { from, beaten }] of found) {
      checkNeeds(path, from, merged, options)
      if (beaten !== undefined)
        ignored.push({
          problem: `The server ignores ${beaten}, because ${from} wins.`,
          remedy: 'Give only one of them.',
        })
    }
    const secretFiles = [...found].flatMap(([name, { files = [] }]) =>
      files.map((path) => ({ flag: `--${SETTINGS.get(name)?.file}`, path })),
    )
    return { merged, ignored, secretFiles }
  }
}

function refuse(problem: string, remedy: string): never {
  throw new NetError('BAD_ARGUMENT', problem, remedy)
}

/** Cuts a text that may have a password, a token or a key in it. It gets into an error if its flag is missing or wrong. */
function shown(text: string): string {
  return text.replace(/(:\/\/(?=.*[@?])|:(?=.*@)|\b(?:pg)?(?:password|pwd)\s*=|-----BEGIN).*/is, '$1…')
}

/** Returns the texts of each given flag, by its name. A flag may be given several times. */
export function readFlags(args: readonly string[], unknownFlags: UnknownFlags): Map<string, string[]> {
  /** What the value of each flag looks like. Empty for flags without a value. */
  const shapes = new Map<string, string>()
  for (const { flag, kind, file } of SETTINGS.values()) {
    shapes.set(flag, kind.shape)
    if (kind === onOrOff) shapes.set(`no-${flag}`, '')
    if (file !== undefined) shapes.set(file, 'FILE')
  }
  const types = [...shapes].map(([name, shape]) => [name, { type: shape === '' ? 'boolean' : 'string' }] as const)
  const { tokens } = parseArgs({ args: [...args], options: Object.fromEntries(types), strict: false, tokens: true })
  const flags = new Map<string, string[]>()
  const add = (name: string, text: string) => flags.getOrInsert(name, []).push(bare(text))
  for (const token of tokens) {
    if (unknownFlags === 'skip' && !(token.kind === 'option' && shapes.has(token.name))) continue
    if (token.kind === 'positional' && [...flags.keys()].some((name) => name.endsWith('-tokens')))
      refuse('a word belongs to no flag.', 'Put commas between tokens, and no spaces.')
    if (token.kind === 'positional')
      refuse(`"${shown(token.value)}" belongs to no flag.`, 'Write a flag before it, or leave it out.')
    if (token.kind !== 'option') continue
    const { name, rawName, value } = token
    const shape = shapes.get(name)
    if (shape === undefined || !rawName.startsWith('--')) {
      const nearest = nearestName(name, shapes.keys())
      const hint = nearest === undefined ? '' : `Did you mean --${nearest}? `
      refuse(`${rawName} is no flag.`, `${hint}--help lists all flags.`)
    }
    if (shape !== '') {
      if (value === undefined || (token.inlineValue === false && value.startsWith('--')))
        refuse(`${rawName} has no value.`, `Write it behind the flag: ${rawName} ${shape}`)
      add(name, value)
    } else if (name.startsWith('no-')) {
      if (value !== undefined) refuse(`${rawName} takes no value.`, `Write only ${rawName}.`)
      add(name.slice('no-'.length), 'false')
    } else add(name, value ?? 'true')
  }
  return flags
}

/** An empty value counts as none, because scripts write `--zone "$ZONE"`. */
function flagText({ flag, file, kind }: Setting, flags: ReadonlyMap<string, readonly string[]>): Given | undefined {
  const valuesOf = (name: string) => (flags.get(name) ?? []).slice(isList(kind) ? 0 : -1).filter((text) => text !== '')
  const texts = valuesOf(flag)
  const paths = file === undefined ? [] : valuesOf(file)
  if (texts.length > 0) return { from: `--${flag}`, text: joined(kind, texts), beaten: paths[0] && `--${file}` }
  return filesText(`--${file}`, paths)
}

/** Lists add up. A word that stands for a whole list, such as `*` or `alone`, cannot be added to: the later flag wins. */
function joined(kind: ValueParser, texts: readonly string[]): string {
  const isWord = (text: string) => typeof kind.read(text) === 'string'
  return texts.reduce((before, text) => (isWord(before) || isWord(text) ? text : `${before},${text}`))
}

function variableText({ flag, file, variable }: Setting, variables: Variables): Given | undefined {
  const fileName = file && variableFor(file)
  const hasFile = fileName !== undefined && bare(variables[fileName] ?? '') !== ''
  for (const name of [variableFor(flag), variable]) {
    const text = name === undefined ? '' : variableValue(name, variables)
    if (text !== '' && !isOfKubernetes(text))
      return { from: `the variable ${name}`, text, beaten: hasFile ? `the variable ${fileName}` : undefined }
  }
  return hasFile ? filesText(`the variable ${fileName}`, [variableValue(fileName, variables)]) : undefined
}

function variableValue(name: string, variables: Variables): string {
  const typed = variables[name]?.trim() ?? ''
  const text = bare(typed)
  // Docker and systemd keep a comment at the end of a line as part of the value.
  if (text === typed && /\s#\s/.test(text))
    refuse(`the variable ${name} ends in a comment.`, 'Give the comment a line of its own, or put the value in quotes.')
  return text
}

function filesText(from: string, paths: readonly string[]): Given | undefined {
  if (paths.length === 0) return undefined
  const text = paths.map((path) => fileText(from, path)).join(',')
  return { from: `the file of ${from}`, text, files: paths.map(withHome) }
}

function fileText(from: string, path: string): string {
  try {
    const text = bare(utf8Text(readFileSync(withHome(path)), 'it'))
    if (text !== '') return text
  } catch (error) {
    checkedPath(path, from)
    const why = messageOf(error)
    return refuse(
      `the file of ${from} cannot be read: ${why.replace(path, shown(path))}.`,
      'Check its path, and who may read it.',
    )
  }
  return refuse(`the file of ${from}, ${path}, is empty.`, 'Write the value into it.')
}

function readValue({ kind, file }: Setting, { from, text }: Given): unknown {
  const value = kind.read(text)
  if (value !== undefined) return value
  // A secret must not appear in logs, not even a wrong secret.
  const problem = file === undefined ? `${from} is "${shown(text)}", but` : `${from}:`
  return refuse(`${problem} it must be ${kind.allowed}.`, kind.remedy?.(text) ?? 'Correct it.')
}

/** Sets `options.webrtc.maxPeers` for `webrtc.maxPeers`. An option that was turned off stays off. */
function put(options: Options, [name = '', ...rest]: readonly string[], value: unknown): void {
  if (rest.length === 0) {
    options[name] = value
    return
  }
  const inner = options[name]
  if (inner === false) return
  const next: Options = typeof inner === 'object' && inner !== null ? (inner as Options) : {}
  options[name] = next
  put(next, rest, value)
}

function checkNeeds(path: string, from: string, options: ServeOptions, own: ServeOptions): void {
  if (path.startsWith('logins.') && Array.isArray(own.logins))
    refuse(
      `${from} is for one provider, but the option logins is a list.`,
      'Remove it, and set the value in that list.',
    )
  const needed = SETTINGS.get(path)?.needs
  if (needed === undefined) return
  let value: unknown = options
  for (const name of needed.split('.')) value = (value as Options | undefined)?.[name]
  const flag = SETTINGS.get(needed)?.flag ?? needed
  if (value === undefined)
    refuse(`${from} has no effect without --${flag}.`, `Set --${flag} or ${variableFor(flag)}, too.`)
}

/** A shard awaits other shards at the same address as players. Without a key and `--host`, that is only this machine. */
function withClusterHost(options: ServeOptions): ServeOptions {
  const { cluster } = options
  if (cluster === undefined || cluster.host !== undefined) return options
  const host = options.host ?? (cluster.keys === undefined ? '127.0.0.1' : '0.0.0.0')
  return isIP(host) === 0 ? options : { ...options, cluster: { ...cluster, host } }
}

/** Reads `--found "a b c"` as three names, unless names have spaces in this cluster. */
function withBootstrapList(options: ServeOptions): ServeOptions {
  const { cluster } = options
  if (typeof cluster?.found !== 'object' || cluster.found.length > 1 || /\s/.test(cluster.name ?? '')) return options
  return { ...options, cluster: { ...cluster, found: cluster.found.flatMap((names) => names.split(/\s+/)) } }
}
