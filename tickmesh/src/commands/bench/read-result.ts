/** Reads a result that a bench has written, for `--compare` and the report. */
import { readFile } from 'node:fs/promises'
import { utf8Text } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared'
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import type { LoadResult } from './load/load-result.ts'
import type { GameResult } from './network-grid/game-result.ts'
import type { CellCondition } from './report-page/network-condition-labels.ts'

/** Parses a JSON file. If the file is the whole output of a bench, parses its last line. */
export async function readJson(file: string): Promise<unknown> {
  const text = utf8Text(await readFile(file), file)
  const value = parseJson(text) ?? parseJson(text.trimEnd().split('\n').at(-1) ?? '')
  if (value !== undefined) return value
  throw new NetError(
    'MALFORMED',
    `${file} is not JSON, and neither is its last line.`,
    'Pass a file that a bench wrote with --json or --out.',
  )
}

/** Checks that a parsed JSON file is a result of `tickmesh bench`. Otherwise throws a NetError (`MALFORMED`). */
export function readOwnResult(value: unknown, kind: 'game' | 'load', file: string): GameResult | LoadResult {
  const result = validated(value, kind, 1, file)
  const isPlayable = (count: unknown) => Number.isInteger(count) && Number(count) >= 1
  if (kind === 'game' && ![result.seed, result.secondsPerCell, cellsOf(result).length].every(isPlayable))
    throw new NetError('MALFORMED', `${file} lacks its seed, seconds or networks.`, remedyFor(kind))
  return result as unknown as GameResult | LoadResult
}

export function validated(
  value: unknown,
  kind: string,
  version: number,
  what = 'the file of --compare',
): Record<string, unknown> {
  const remedy = remedyFor(kind)
  if (!isRecord(value)) throw new NetError('MALFORMED', `${what} is not a bench result.`, remedy)
  if (value.kind !== kind) {
    const found = JSON.stringify(value.kind) ?? 'missing'
    throw new NetError('MALFORMED', `${what} is not a result of the ${kind} bench: its \`kind\` is ${found}.`, remedy)
  }
  if (value.version !== version) {
    const found = JSON.stringify(value.version) ?? 'missing'
    throw new NetError('MALFORMED', `${what} has version ${found}, but this bench reads version ${version}.`, remedy)
  }
  if (kind !== 'load' && !(Array.isArray(value.cells) && value.cells.every(isCondition)))
    throw new NetError('MALFORMED', `${what} has no \`cells\`, or one of them lacks its network condition.`, remedy)
  return value
}

function remedyFor(kind: string): string {
  if (kind === 'game') return 'Pass a file that `npx tickmesh bench --out` wrote, without --players and --url.'
  if (kind === 'load') return 'Pass a file that `npx tickmesh bench --out` wrote with --players or --url.'
  return `Pass a result that this version's \`npm run bench -- ${kind} --json\` wrote.`
}

export function cellsOf(result: Record<string, unknown>): readonly CellCondition[] {
  return result.cells as readonly CellCondition[]
}

function isCondition(value: unknown): value is CellCondition {
  return (
    isRecord(value) &&
    (value.link === 'datagram' || value.link === 'ordered') &&
    [value.rttMs, value.jitterMs, value.lossPct].every((number) => typeof number === 'number')
  )
}
