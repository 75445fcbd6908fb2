/** With `node --import`, the packages' `#imports` lead to the code of a production client. */
import { registerHooks } from 'node:module'

registerHooks({
  resolve(specifier, context, nextResolve) {
    // Vitest and other dependencies must keep their code for Node.
    const isOurs = specifier.startsWith('#') && context.parentURL?.endsWith('.ts')
    return nextResolve(specifier, isOurs ? { ...context, conditions: ['source', 'browser', 'production'] } : context)
  },
})
