/** Opens the village's database with a build that lacks chests and ground, and stores the world that it saves. */
import { readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { GUESTS } from '../games/village.ts'
import { scratchFolder, target } from './archive.ts'

const database = `${scratchFolder()}/village.db`
writeFileSync(database, gunzipSync(readFileSync(`${target}/village.db.gz`)))
const bare = defineGame({ id: 'village', input: {}, entities: {} })
const server = await serve(bare, { lasting: true }, { host: '127.0.0.1', database })
const room = await join(bare, server.url, { room: 'town', guest: GUESTS.ann, retryMs: 30_000 })
await server.rooms.get('town')?.save()
await room.leave()
await server.close()
writeFileSync(`${target}/village-set-aside.db.gz`, gzipSync(readFileSync(database)))
process.exit()
