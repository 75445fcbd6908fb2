/** Remembers for which player code was called. Node passes that on to all code that runs after an `await`. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Caller, Stay } from './room/rules/late-call.ts'

/** All servers of the process share this one: in Node 20, each further storage makes every promise slower, for good. */
const stays = new AsyncLocalStorage<Stay | undefined>()

export const asyncCaller: Caller = {
  get stay(): Stay | undefined {
    return stays.getStore()
  },

  set stay(stay: Stay | undefined) {
    stays.enterWith(stay)
  },
}
