/** Tests which players can reach a server by WebRTC. */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { expect, it, vi } from 'vitest'
import { canReach, namedAddresses, playerAddress } from '../../src/transport/rtc-reachability.ts'

it.each<[string, string[], string, boolean]>([
  ['of the internet', ['203.0.113.5'], '198.51.100.9', true],
  ['of the internet, and the address is private', ['10.0.0.7', 'fd00::7'], '198.51.100.9', false],
  ['of the internet, and one of two addresses is private', ['10.0.0.7', '2001:db8::5'], '198.51.100.9', true],
  ['in the same network', ['192.168.0.7'], '192.168.0.20', true],
  ['in the same network, and only this machine listens', ['127.0.0.1'], '192.168.0.20', false],
  ['on this machine', ['127.0.0.1'], '::1', true],
  ['hidden by a proxy, and the address is private', ['10.0.0.7'], '', true],
  ['hidden by a proxy, and only this machine listens', ['127.0.0.1'], '', false],
  ['on this machine, which has no network', [], '127.0.0.1', false],
])('a player %s', (_name, addresses, player, expected) => {
  expect(canReach(addresses, player)).toBe(expected)
})

it('players get the public addresses, else the one of the option, else those of the machine', () => {
  expect(namedAddresses({ publicAddress: '203.0.113.5', bindAddress: '10.0.0.7' })).toEqual(['203.0.113.5'])
  expect(namedAddresses({ bindAddress: '0.0.0.0' }, ['10.0.0.7', '2001:db8::7'])).toEqual(['10.0.0.7'])
  expect(namedAddresses({ bindAddress: '10.0.0.7' })).toEqual(['10.0.0.7'])
  expect(namedAddresses({})).not.toContain('127.0.0.1')
})

it('a system that does not tell its addresses does not end the process', () => {
  const look = vi.spyOn(os, 'networkInterfaces').mockImplementation(() => {
    throw new Error('uv_interface_addresses returned Unknown system error 97')
  })
  syncBuiltinESMExports()
  try {
    expect(namedAddresses({})).toEqual([])
    expect(look).toHaveBeenCalled()
  } finally {
    look.mockRestore()
    syncBuiltinESMExports()
  }
})

it('behind proxies, the last one names the player', () => {
  expect(playerAddress({ peer: '127.0.0.1', forwardedFor: '6.6.6.6, 203.0.113.7' })).toBe('203.0.113.7')
  expect(playerAddress({ peer: '127.0.0.1', forwardedFor: undefined })).toBe('127.0.0.1')
  expect(playerAddress({ peer: '127.0.0.1', forwardedFor: '' })).toBe('')
})
