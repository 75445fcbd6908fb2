/** Finds mistakes by reading a game's modules. It needs no types, and sees code that no match reaches. */
import { readFileSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { relative } from 'node:path'
import { adviceForKey, adviceForTimer } from '@tickmesh/shared/internal'
import * as vite from 'vite'
import type { PlacedProblem } from '../../testing/check/problem.ts'
import { type SyntaxNode, walk } from '../../vite/syntax-tree.ts'
import { VITE_MAJOR } from '../../vite/vite-version.ts'

export interface SourceFile {
  /** The path within the project. */
  readonly name: string
  readonly text: string
  /** Leads to the author's lines, if `text` is the code without its types. */
  readonly map?: SourceMap
}

type Child = 'left' | 'right' | 'argument' | 'object' | 'callee' | 'id' | 'test'
type Node = SyntaxNode & { readonly [Name in Child]?: Node | null } & {
  readonly [Name in 'params' | 'arguments' | 'properties' | 'elements']?: readonly Node[]
} & { readonly operator?: string }

/** A node, and the nodes that contain it, from the innermost to the module. */
export interface Spot {
  readonly node: Node
  readonly around: readonly Node[]
  readonly file: SourceFile
}

type Found = Omit<PlacedProblem, 'level'> | undefined

const PART_OF_VALUE = /^(Property|(Object|Array|TSAs|TSSatisfies)Expression)$/
const KEY_OPTION = /^(buttons\.[^.]+\.keys|keys\.[^.]+) of controls$|^key of the net graph$/

/** Before version 8, Vite parses no TypeScript and no JSX, so its esbuild turns the file into JavaScript first. */
export async function readSource(root: string, path: string): Promise<SourceFile> {
  const file = { name: vite.normalizePath(relative(root, path)), text: readFileSync(path, 'utf8') }
  if (VITE_MAJOR >= 8) return file
  const plain = await vite.transformWithEsbuild(file.text, path, { target: 'esnext' }).catch(() => undefined)
  return plain ? { ...file, text: plain.code, map: new SourceMap({ ...plain.map, sourceRoot: '' }) } : file
}

/** Finds the keys that are no `event.code`. Under `dev` the page warns of them, but a built page does not. */
export function adviseOnKeys(files: readonly SourceFile[]): PlacedProblem[] {
  return files
    .filter(({ text }) => /tickmesh\/(controls|react|netgraph)/.test(text))
    .map(spotsIn)
    .flatMap((spots) =>
      spots.flatMap((spot): PlacedProblem | [] => {
        if (typeof spot.node.value !== 'string' || spot.around[0]?.key === spot.node) return []
        const where = optionsOf(spot, spots).find((option) => KEY_OPTION.test(option))
        const advice = where === undefined || spot.node.value === '' ? undefined : adviceForKey(where, spot.node.value)
        if (advice === undefined) return []
        const { problem: message, ...rest } = advice
        return { ...rest, level: 'error', message, place: placeOf(spot) }
      }),
    )
}

/** Names the options that a value is part of, also by way of one variable: `buttons.jump.keys of controls`. */
function optionsOf({ around }: Spot, spots: readonly Spot[], inner: readonly unknown[] = []): string[] {
  const end = around.findIndex(({ type }) => !PART_OF_VALUE.test(type))
  const path = [
    ...around
      .slice(0, end)
      .flatMap(({ key }) => (key ? [key.name ?? key.value] : []))
      .reverse(),
    ...inner,
  ]
  const { callee, id, type } = around[end] ?? {}
  if (/^(controls|useControls)$/.test(callee?.name ?? '')) return [`${path.join('.')} of controls`]
  if (callee?.name === 'netGraph') return [`${path.join('.')} of the net graph`]
  if (type !== 'VariableDeclarator' || id?.name === undefined) return []
  return spots
    .filter(({ node, around: [parent] }) => node.name === id.name && (parent?.key !== node || parent.value === node))
    .flatMap((use) => optionsOf(use, [], path))
}

/** `files` are those that the server loads. */
export function adviseOnSource(files: readonly SourceFile[]): PlacedProblem[] {
  const spots = files.flatMap(spotsIn)
  const found = spots.flatMap((spot): PlacedProblem | [] => {
    const problem = globalTimer(spot) ?? sharedVariable(spot, spots)
    return problem === undefined ? [] : { level: 'warning', ...problem, place: placeOf(spot) }
  })
  const isFirst = (one: PlacedProblem) => one === found.find(({ message }) => message === one.message)
  return [...found.filter(isFirst), ...unusedCharacter(spots), ...savedValuesInSpawns(spots)]
}

export function spotsIn(file: SourceFile): Spot[] {
  const spots = new Map<Node | undefined, Spot>()
  let tree: unknown
  try {
    tree = vite.parseAst(file.text, { lang: /\.[cm]?ts$/.test(file.name) ? 'ts' : 'tsx' })
  } catch {
    // Only a file of the page can have wrong syntax here. The check of types, or else the build, reports that.
    return []
  }
  walk(tree, (node, parent) => {
    const outer = spots.get(parent)
    spots.set(node, { node, file, around: outer === undefined ? [] : [outer.node, ...outer.around] })
  })
  return [...spots.values()]
}

/** A timer within a promise is a way to wait, which the rules may do. */
function globalTimer({ node, around }: Spot): Found {
  const timer = node.callee?.name ?? ''
  if (!/^set(Timeout|Interval)$/.test(timer) || !mentions(node, 'room')) return undefined
  if (around.some((outer) => outer.callee?.name === 'Promise' || outer.callee?.name === 'defineBots')) return undefined
  const at = around.findLastIndex(({ params }) => mentions(params, 'room'))
  if (at < 0 || around[0]?.type === 'AwaitExpression') return undefined
  const where = around[at]?.id?.name ?? around[at + 1]?.key?.name ?? around[at + 1]?.id?.name ?? 'rules'
  const { problem: message, ...advice } = adviceForTimer(where, timer)
  return { ...advice, message }
}

/** A variable that is filled once, at its first use, is a cache. */
function sharedVariable({ node, around, file }: Spot, spots: readonly Spot[]): Found {
  const name = targetOf(node)?.name
  const functions = around.filter(({ params }) => params !== undefined)
  if (name === undefined || functions.length === 0 || /^(\?\?|\|\|)=$/.test(node.operator ?? '')) return undefined
  const isOfMatch =
    functions.some(({ params }) => mentions(params, 'room') || mentions(params, 'ctx')) ||
    around.some(({ callee }) => /^define(Rules|Game)$/.test(callee?.name ?? ''))
  const isCache = /^(Call|New|Await)/.test(node.right?.type ?? '') && around.some(({ test }) => mentions(test, name))
  if (!isOfMatch || isCache) return undefined
  // A declaration counts if the block of its statement contains the assignment.
  const scopes = spots
    .filter((spot) => spot.file === file && spot.node.type === 'VariableDeclarator' && mentions(spot.node.id, name))
    .flatMap((spot) => spot.around.slice(1).find(({ type }) => type !== 'ExportNamedDeclaration') ?? [])
    .filter((scope) => around.includes(scope))
  const isOfModule = scopes.length > 0 && scopes.every(({ type }) => type === 'Program')
  if (!isOfModule || functions.some(({ params }) => mentions(params, name))) return undefined
  const message = `A match changes ${name}, a variable of ${file.name}. All rooms of a server share it, and it is lost when a room moves.`
  const remedy =
    "Keep the value in room.state, in the room's attributes, or in a field: serverOnly(...) if players must not see it."
  return { code: 'ROOMS_SHARE_STATE', where: name, message, remedy }
}

/** Another server may change a character that this server only reads. */
function unusedCharacter(spots: readonly Spot[]): PlacedProblem[] {
  const defined = spots.find(({ node }) => node.callee?.name === 'defineCharacter')
  if (defined === undefined || spots.some(({ node }) => /^(savedFields|change|of)$/.test(node.name ?? ''))) return []
  const message = 'Nothing reads or changes the character, so players keep nothing.'
  const remedy =
    "Name its fields in the rules, as in savedFields: { hero: ['gold'] }, or call the character's `change`."
  return [
    { level: 'note', code: 'UNUSED_CHARACTER', where: 'rules.character', place: placeOf(defined), message, remedy },
  ]
}

/** Such a spawn throws only for a player with another value, and the check's players are all new. */
function savedValuesInSpawns(spots: readonly Spot[]): PlacedProblem[] {
  const saved = spots
    .filter(({ node }) => node.key?.name === 'savedFields')
    .flatMap(({ node }) => (node.value as Node).properties ?? [])
    .flatMap(
      ({ key, value }) => (value as Node | undefined)?.elements?.map((one) => `${key?.name}.${one?.value}`) ?? [],
    )
  return spots.flatMap((spot) => {
    const { callee, arguments: [type, values] = [] } = spot.node
    const given = callee?.property?.name === 'spawn' ? (values?.properties ?? []) : []
    if (!given.some(({ key }) => key?.name === 'owner')) return []
    return given.flatMap(({ key, value }): PlacedProblem | [] => {
      const where = `${type?.value}.${key?.name}`
      // A value such as `old.gold` may be the player's own.
      if (!saved.includes(where) || (value as Node).property?.name === key?.name) return []
      const message = `\`spawn\` sets the saved field ${where}, and so throws for a player who has another value.`
      const remedy =
        "Leave it out: a new player's value comes from the character's `initial`. Or set it after the spawn."
      return { level: 'warning', code: 'IGNORED_VALUE', where, place: placeOf(spot), message, remedy }
    })
  })
}

/** What an assignment, `++` or `--` changes. */
function targetOf(node: Node): Node | null | undefined {
  if (node.type === 'AssignmentExpression') return node.left
  return node.type === 'UpdateExpression' ? node.argument : undefined
}

function mentions(tree: unknown, name: string): boolean {
  let isFound = false
  walk(tree, (node) => {
    isFound ||= node.name === name
  })
  return isFound
}

export function placeOf({ node, file }: Pick<Spot, 'node' | 'file'>): string {
  const lines = file.text.slice(0, node.start).split('\n')
  const here = { originalLine: lines.length - 1, originalColumn: lines.at(-1)?.length ?? 0 }
  const there = { ...here, ...file.map?.findEntry(here.originalLine, here.originalColumn) }
  return `${file.name}:${there.originalLine + 1}:${there.originalColumn + 1}`
}
