/** Tests how the URL of an authority is read. Nothing here contacts a store. */
import { expect, it } from 'vitest'
import { openAuthority } from '../../../src/cluster/net/tie-breakers/open-authority.ts'
import { loadPg } from '../../../src/store-client/postgres-connections.ts'
import { parseStoreUrl } from '../../../src/store-client/store-url.ts'

it.each([
  ['etcd://localhost/game', 'etcd://localhost:2379/game'],
  ['ETCD://me:s3cret@127.0.0.1:1,[::1]/a/b/?tls', 'etcd://127.0.0.1:1,[::1]:2379/a/b'],
  ['postgres://me:s3cret@localhost/db', 'postgres://localhost:5432/db?name=default'],
  ['postgresql://me@localhost:1/db?sslmode=require&name=game', 'postgresql://localhost:1/db?name=game'],
  [
    'postgresql://me:s3cret@localhost/db?sslmode=require&channel_binding=require',
    'postgresql://localhost:5432/db?name=default',
  ],
  [
    'postgres://localhost/db?sslrootcert=system&connect_timeout=10&pgbouncer=true',
    'postgres://localhost:5432/db?name=default',
  ],
])('names %s without its password', async (url, name) => {
  expect((await openAuthority(url)).name).toBe(name)
})

it.each([
  ['me:s3cret@localhost', 'is no URL'],
  ['redis://me:s3cret@localhost', 'etcd://'],
  ['etcd://me:s3cret@localhost', 'no prefix'],
  ['etcd://s3cret@localhost/game', 'no password'],
  ['etcd://me:s3cret/game', 'no valid host'],
  ['etcd://me:1/s3cret@localhost/game', '%2F'],
  ['etcd://me:s3cret%@localhost/game', 'no valid escape'],
  ['etcd://localhost:65536/game', 'no valid host'],
  ['etcd://localhost,/game', 'no valid host'],
  ['etcd://localhost/game?s3cret', 'none of tls, ca, cert, key'],
  ['etcd://localhost/game?tls=false', 'takes no value'],
  ['etcd://localhost/game?cert=a.pem', 'Give both files'],
  ['etcd://localhost/game?ca=no-such-s3cret.pem', '`ca` file (ENOENT)'],
  ['postgres://localhost', 'no database'],
  ['postgres://me@localhost/db&password=s3cret', 'without a ?'],
  ['postgres:///db?host=/tmp&port=s3cret', 'no valid host'],
  ['postgres://me:s3cret@localhost:1,localhost:2/db', 'several hosts'],
  ['postgres://me:s3cret@localhost/db?sslmode=prefer&tls', 'sslmode'],
  ['postgres://me:s3cret@localhost/db?sslmode=verify', 'sslmode'],
  ['postgres://me:s3cret@localhost/db?sslmode=disable&tls', 'sslmode'],
  ['postgres://me:s3cret@localhost/db?sslmode=disable&channel_binding=require', 'sslmode'],
  ['postgres://me:s3cret@localhost/db?channel_binding=yes', 'require, prefer or disable'],
  ['postgres://me:s3cret@localhost/db?sslrootcert=no-such.pem', '`ca` file (ENOENT)'],
])('refuses %s, and does not repeat the password', async (url, words) => {
  const message = await openAuthority(url).then(() => 'It was not refused.', String)
  expect(message).toContain('BAD_ARGUMENT')
  expect(message).toContain(words)
  expect(message).not.toContain('s3cret')
})

it('decodes the user and the password, which may contain colons', () => {
  const url = parseStoreUrl('etcd://m%65:a:b%2F%40@localhost/game', { example: '', defaultPort: 1, parameters: [] })
  expect([url.user, url.password]).toEqual(['me', 'a:b/@'])
})

it('says how to install pg if it is missing', async () => {
  await expect(loadPg(() => Promise.reject(new Error('not found')))).rejects.toThrow('npm install pg')
})
