import { describe, expect, it } from 'vitest'
import { line, play, SECOND, twoShards } from './two-shards.ts'

describe('after a takeover', () => {
  it('attributes are as rules set them: removed ones are gone, and arrays can be changed again', () => {
    const shards = twoShards()
    const { first, second, room, replica } = shards
    const one = first.join()
    shards.run(0)
    const list = ['a']
    room(first).call(() => room(first).setAttributes({ list, map: undefined } as object))
    play(shards, [one], 5)
    const kept = room(first).attributes as unknown as { readonly list: string[] }
    room(first).call(() => {
      kept.list.push('b')
      room(first).setAttributes({ list: kept.list } as object)
    })
    play(shards, [one], 5)
    first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: 'dead' })
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: replica.head.created, standby: line() }, replica)
    const again = shards.resume(one)
    expect(again.welcome?.attributes).toEqual({ round: 0, list: ['a', 'b'] })
    const restored = room(second).attributes as unknown as { readonly list: string[] }
    room(second).call(() => {
      restored.list.push('c')
      room(second).setAttributes({ list: restored.list } as object)
    })
    shards.run(600)
    expect(again.of('attr').at(-1)?.room).toEqual({ set: { list: ['a', 'b', 'c'] } })
  })

  it('players have the same ids, and pages learn who does not come back', () => {
    const shards = twoShards()
    const { first, second, replica } = shards
    const one = first.join()
    shards.run(0)
    const two = first.join()
    play(shards, [one, two], 5)
    first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: 'dead' })
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: replica.head.created, standby: line() }, replica)
    const again = shards.resume(one)
    expect(new Map(again.welcome?.ids)).toEqual(new Map(two.welcome?.ids))
    expect(again.welcome?.connected).toBeUndefined()
    play(shards, [again], 60)
    expect(again.of('attr').flatMap(({ connected = [] }) => connected)).toEqual([[2, false]])
  })
})
