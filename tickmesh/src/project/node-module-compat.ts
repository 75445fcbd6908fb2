/** The functions of `node:module` that Node 20 and its types lack. */
import module from 'node:module'

type Hook<Result> = (name: string, context: object, next: (name: string, context: object) => Result) => Result

interface NewerModule extends Pick<typeof module, 'createRequire'> {
  registerHooks?(hooks: { resolve?: Hook<{ url: string }>; load?: Hook<object> }): { deregister(): void }
  setSourceMapsSupport?(isOn: boolean, options: { nodeModules: boolean }): void
}

export const nodeModule: NewerModule = module
