/** Runs before each file, and fails it unless the packages have loaded the code of a production client. */
import { checkOptions, FULL_TEXTS } from '@tickmesh/shared/internal'
import { defineGame } from 'tickmesh'
import { expect } from 'vitest'
import { upgraderOf } from '../../server/src/room/backup/upgrade-room.ts'
import * as withoutChecks from '../../shared/src/options/check-options-off.ts'

expect(FULL_TEXTS).toBe(false)
expect(checkOptions).toBe(withoutChecks.checkOptions)
const game = defineGame({ id: 'Only a production client accepts this id', input: {}, entities: {} })
expect(upgraderOf({ game, rules: {} }).upgrade).toThrow('a server in the browser')
