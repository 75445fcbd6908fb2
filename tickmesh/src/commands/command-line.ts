/** Reads the arguments of a command. */
import { parseArgs } from 'node:util'
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import { ProjectError } from '../project/project-error.ts'
import type { RoomOptions } from '../testing/check/throwaway-match.ts'

export const TEXT = { type: 'string' } as const
export const FLAG = { type: 'boolean' } as const

type Values<Options> = { readonly [Name in keyof Options]?: Options[Name] extends typeof TEXT ? string : boolean }

/** Reads the options that a command knows, and at most `maxNames` other arguments. */
export function readArguments<Options extends Readonly<Record<string, typeof TEXT | typeof FLAG>>>(
  args: readonly string[],
  options: Options,
  maxNames = 0,
  help = 'npx tickmesh help',
): { readonly values: Values<Options>; readonly names: readonly string[] } {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
    const extra = positionals[maxNames]
    if (extra !== undefined) throw new ProjectError(`"${extra}" is one argument too many.`)
    return { values: values as Values<Options>, names: positionals }
  } catch (error) {
    if (error instanceof ProjectError || !(error instanceof Error)) throw error
    const [problem] = error.message.split(/\.\s/)
    throw new ProjectError(`${problem}. Run "${help}" to see all options.`)
  }
}

/** Reads a port: 0 to 65535. `name` says where the text comes from. */
export function readPort(text: string, name: string): number {
  const port = Number(text)
  if (/^\d{1,5}$/.test(text) && port < 65_536) return port
  throw new ProjectError(`${name} is "${text}", but a port is a number from 0 to 65535.`)
}

/** Reads a whole number from `min` to `max`, or returns `usual` if the option was not given. */
export function readCount(given: string | undefined, option: string, usual: number, max: number, min = 1): number {
  if (given === undefined) return usual
  const value = Number(given)
  if (given.trim() !== '' && Number.isInteger(value) && value >= min && value <= max) return value
  throw new ProjectError(`${option} is "${given}", but must be a whole number from ${min} to ${max}.`)
}

/** Reads `--room-options`: a JSON object, or a list of them. */
export function readRoomOptions(given: string | undefined): readonly RoomOptions[] {
  if (given === undefined) return []
  const list = [parseJson(given)].flat()
  if (list.every(isRecord)) return list
  throw new ProjectError(
    `--room-options is ${given}, but must be a JSON object, or a list of them: '{"map":"desert"}'.`,
  )
}
