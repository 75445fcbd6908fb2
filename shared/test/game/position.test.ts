import { angle, circle, defineGame, fixed, float32, int, parts, placeIndex, sphere } from '@tickmesh/shared'
import type { CompiledEntity } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'

const place = fixed(0, 100, 1 / 16)

function gameOf(hero: object, more: object = {}) {
  return defineGame({ id: 'places', input: {}, entities: { hero: { fields: {}, ...hero } }, ...more })
}

const typeOf = (hero: object, more?: object) => gameOf(hero, more).entities[0] as CompiledEntity
const namesOf = (fields: CompiledEntity['position']) => fields.map((field) => field?.name ?? '-').join(' ')
const renamed = { left: place, top: place }
const position = { x: 'left', y: 'top' }

describe('the position of a type', () => {
  it.each<[string, object, string]>([
    ['x, y and z', { fields: { z: place, y: place, x: place } }, 'x y z'],
    ['the option', { fields: { ...renamed, x: place, z: place }, position }, 'left top -'],
    ['nothing with false', { fields: { x: place, y: place }, position: false }, '- - -'],
    ['the names of a hitbox', { fields: renamed, hitbox: circle(1, position) }, 'left top -'],
    ['the names of an index', { fields: renamed, index: placeIndex(position) }, 'left top -'],
    ['x and y before those', { fields: { ...renamed, x: place, y: place }, hitbox: circle(1, position) }, 'x y -'],
  ])('is %s', (_, hero, names) => {
    expect(namesOf(typeOf(hero).position)).toBe(names)
  })

  it('places a hitbox and an index, and leaves a shared hitbox as it is', () => {
    const hitbox = circle(1)
    expect(typeOf({ fields: renamed, position, hitbox, index: placeIndex() })).toMatchObject({
      hitbox: { ...position, radius: 1 },
      placeIndex: position,
    })
    expect(hitbox.x).toBe('x')
  })

  it('has its ground in x and z with up: y', () => {
    const axes = { x: 'a', y: 'b', z: 'c' }
    const hero = { fields: { a: place, b: place, c: place }, position: axes, index: placeIndex() }
    expect(typeOf({ ...hero, hitbox: parts({ head: sphere(1) }) }, { up: 'y' })).toMatchObject({
      hitbox: axes,
      placeIndex: { x: 'a', y: 'c' },
    })
  })

  it('does not change the schema', () => {
    const plain = gameOf({ fields: renamed })
    const placed = gameOf({ fields: { ...renamed, top: fixed(0, 100, 1 / 16, { slide: false }) }, position })
    expect(placed.schemaHash).toBe(plain.schemaHash)
  })

  it.each<[object, RegExp]>([
    [{ position: ['left', 'top'] }, /position is \["left","top"\].*Name a field for each axis/s],
    [{ position: true }, /position is true/],
    [{ position: null }, /position is null/],
    [{ position: {} }, /position is \{\}/],
    [{ position: { x: 'lft' } }, /position.x is "lft".*Use one of: left, top\./s],
    [{ position: { x: 'aim' } }, /position.x is "aim", which is no int, fixed or float32/],
    [{ position: { x: 'left', y: 'left' } }, /"left" for two axes/],
    [{ position, hitbox: sphere(1) }, /hitbox needs the axis z/],
    [{ position: false, index: placeIndex() }, /index needs the axis x/],
    [{ position, body: {} }, /has a body/],
  ])('is refused: %j', (more, message) => {
    expect(() => gameOf({ fields: { ...renamed, aim: angle(8) }, ...more })).toThrow(message)
  })
})

describe('the fields that slide', () => {
  const turn = fixed(-1, 1, 1 / 1024)
  it.each<[object, string]>([
    [{ fields: { x: float32(), y: int(0, 9), vx: place, health: place, aim: angle(8) } }, 'x y aim'],
    [{ fields: { qx: turn, qy: turn, qz: turn, qw: turn } }, 'qx qy qz qw'],
    [{ fields: { x: place, y: place, ...renamed }, hitbox: circle(1, position) }, 'x y left top'],
    [{ fields: { x: place, qx: place }, position: false }, ''],
    [{ fields: { x: int(0, 9, { smooth: false }), y: fixed(0, 9, 1, { slide: false }) } }, ''],
    [{ fields: { eye: float32({ slide: true }), size: int(0, 9, { slide: true }) } }, 'eye size'],
  ])('of row %# are its pose', (hero, names) => {
    expect(namesOf(typeOf(hero).sliding)).toBe(names)
  })
})
