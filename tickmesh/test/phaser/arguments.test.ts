import { expect, it } from 'vitest'
import { playInScene } from '../../src/phaser/index.ts'
import { town } from './game.ts'

const play = () => {}
const room = { onFrame() {} }

it.for([
  ['a scene in its constructor', [{ sys: {} }, room, play], /not a scene that Phaser has started/],
  ['no scene', [undefined, town, '/tickmesh', {}, play], /not a scene that Phaser has started/],
  ['no room', [{}, undefined, play], /got \(scene, undefined, function\)/],
  ['no options', [{}, town, '/tickmesh', play], /got \(scene, object, string, function\)/],
  ['no callback', [{}, room], /got \(scene, object\)/],
] as const)('playInScene says what is wrong with %s', ([, args, message]) => {
  expect(() => Reflect.apply(playInScene, undefined, args)).toThrow(message)
})
