/** Imports the entries that its arguments name, and prints what each has changed in the process. */
import { setImmediate } from 'node:timers/promises'

const listeners = (emitter) => emitter.eventNames().map((name) => `${String(name)} ${emitter.listenerCount(name)}`)
const { sin } = Math
const state = () => [
  `${Math.sin === sin ? 'native' : 'replaced'} Math`,
  ...Reflect.ownKeys(globalThis).map((name) => `global ${String(name)}`),
  ...Object.entries(process.env).map(([name, value]) => `variable ${name}=${value}`),
  ...listeners(process).map((listener) => `listener ${listener}`),
  ...process.getActiveResourcesInfo().flatMap((name) => (/Req/.test(name) ? [] : `handle ${name}`)),
]

const effects = []
let entry = ''
// Timers that are unref'd are no active resources.
for (const name of ['setTimeout', 'setInterval']) {
  const start = globalThis[name]
  globalThis[name] = (...values) => {
    effects.push(`${entry}: ${name}`)
    return start(...values)
  }
}
// Node makes these on first use.
void [process.stdout, process.stderr, Response]
// Vite itself sets a global. A project that uses the plugin has imported it already.
await import('vite')
for (entry of process.argv.slice(2)) {
  const before = new Set(state())
  await import(entry)
  await setImmediate()
  effects.push(...state().flatMap((line) => (before.has(line) ? [] : `${entry}: ${line}`)))
}
process.stdout.write(JSON.stringify(effects))
