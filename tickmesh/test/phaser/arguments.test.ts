import { EventEmitter } from 'node:events'
import { expect, it, vi } from 'vitest'
import { playInScene } from '../../src/phaser/index.ts'
import { town } from './game.ts'

const play = () => {}
const room = { onFrame() {} }

it.for([
  ['a scene in its constructor', [{ sys: {} }, room, play], /not a scene that Phaser has started/],
  ['no scene', [undefined, town, '/tickmesh', {}, play], /not a scene that Phaser has started/],
  ['a scene of Phaser 3.12', [{ sys: { events: {} } }, room, play], /needs Phaser 3.13 or later/],
  ['no room', [{}, undefined, play], /got \(scene, undefined, function\)/],
  ['no options', [{}, town, '/tickmesh', play], /got \(scene, object, string, function\)/],
  ['no callback', [{}, room], /got \(scene, object\)/],
] as const)('playInScene says what is wrong with %s', ([, args, message]) => {
  expect(() => Reflect.apply(playInScene, undefined, args)).toThrow(message)
})

it.for([
  ['in its `create`', 4, 1],
  ['that has stopped', 8, 0],
] as const)('playInScene reads the status of a Phaser 3.55 scene %s', ([, status, plays]) => {
  const sys = { events: new EventEmitter(), settings: { status }, isActive: () => false, isPaused: () => false }
  const counted = vi.fn()
  Reflect.apply(playInScene, undefined, [{ game: { loop: { raf: null } }, sys }, { ...room, onClose() {} }, counted])
  expect(counted).toHaveBeenCalledTimes(plays)
})
