/** Converts the attributes of a room or a player to another version of the game. */
import { hasOwn } from '../platform/has-own.ts'
import { copyPlain, equalPlain, getOwn, setOwn } from '../wire/messages/plain-data.ts'
import { FieldReadTracker } from './field-read-tracker.ts'
import type { SchemaConversion } from './schema-conversion.ts'
import { type AttributeDescription, attributeKindOf } from './schema-description.ts'
import { callConvert, placeOf, UpgradeRefusal } from './upgrade-rules.ts'

type Values = Record<string, unknown>

export function isOtherKind(from: AttributeDescription['kind'], to: AttributeDescription['kind']): boolean {
  return from !== to && from !== 'any' && to !== 'any'
}

/** Returns why a room could not have these attributes, or undefined. */
export type AttributesProblem = (attributes: Readonly<Values>, owner: 'room' | 'player') => string | undefined

/** `seat` is 0 for the room. Attributes that neither version declares stay. Throws UpgradeRefusal. */
export function upgradeAttributes(
  old: Readonly<Values>,
  seat: number,
  conversion: SchemaConversion,
  problemOf: AttributesProblem,
): Values {
  const list = seat === 0 ? 'roomAttributes' : 'playerAttributes'
  const { functions, renames } = conversion
  const initial = conversion.to[list]
  const place = placeOf(functions, list)
  const fits = (name: string, value: unknown) =>
    !isOtherKind(attributeKindOf(value), attributeKindOf(getOwn(initial, name)))
  const declared = conversion.from[list].map(({ name }) => name)
  const names = renames.distinct(declared, list)
  const from = conversion.from[list].map(({ name: was, kind }, at) => ({ was, name: names[at] ?? was, kind }))

  const next = copyPlain(old) as Values
  // An attribute that keeps its name keeps its place.
  for (const { was, name } of from) if (was !== name || !hasOwn(initial, name)) delete next[was]
  for (const { was, name } of from)
    if (hasOwn(initial, name) && hasOwn(old, was)) setOwn(next, name, copyPlain(getOwn(old, was)))
  for (const [name, value] of Object.entries(initial))
    if (!names.includes(name) && getOwn(next, name) === undefined && value !== undefined)
      setOwn(next, name, copyPlain(value))
  const changed = from.filter(({ name, kind }) => isOtherKind(kind, attributeKindOf(getOwn(initial, name))))
  const unfit = changed.filter(({ was, name }) => !fits(name, getOwn(old, was)))
  for (const { name } of unfit) delete next[name]

  const watch = new FieldReadTracker()
  const source = { build: conversion.from.build, changed: changed.map(({ name }) => name) }
  callConvert(place, () => functions[list]?.(watch.copy(old, list), next, source, seat))
  for (const { was, name } of unfit.filter(({ name }) => getOwn(next, name) === undefined)) {
    const types = `${attributeKindOf(getOwn(old, was))}, but now ${attributeKindOf(getOwn(initial, name))}`
    const cause = `the type of the attribute "${name}" was ${types}. Set it in ${place}`
    if (seat === 0) throw new UpgradeRefusal(cause)
    conversion.evict(seat, cause)
    // Only the seat's `onLeave` may still need it.
    setOwn(next, name, copyPlain(getOwn(old, was)))
  }
  const problem = problemOf(next, seat === 0 ? 'room' : 'player')
  if (problem !== undefined) throw new UpgradeRefusal(`the converted ${list} cannot be used: ${problem}`)
  if (seat !== 0) return next

  const read = [...watch.read, ...(functions.read ?? [])]
  conversion.offerOthers(list, (name, value) => {
    const isFree =
      hasOwn(initial, name) &&
      equalPlain(getOwn(next, name) ?? getOwn(initial, name), getOwn(initial, name)) &&
      fits(name, value)
    if (!isFree || problemOf({ ...next, [name]: value }, 'room') !== undefined) return false
    setOwn(next, name, value)
    return true
  })
  for (const { was, name } of from) {
    const isMissing = !hasOwn(initial, name) && hasOwn(old, was) && getOwn(next, name) === undefined
    if (isMissing && !read.includes(`${list}.${was}`)) conversion.cutOther(list, name, getOwn(old, was))
  }
  conversion.hasChanged ||= !equalPlain(old, next)
  return next
}
