/** Lets the bench call `play.ts` in a page. */
import * as herd from './play.ts'

Object.assign(globalThis, { herd })
