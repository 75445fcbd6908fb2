/**
 * `tickmesh/deterministic-math`: makes `Math.sin`, `Math.pow` and the like give the same bits on every machine, in the
 * whole page or process. Steps can then call libraries such as three.js. Make it the first line of your game's file:
 *
 *     import 'tickmesh/deterministic-math'
 *
 * Replacing them only during a step would miss `const { sin } = Math`, constants and motions. A bundler's rewrite would
 * miss the packages that Node loads itself. Rewriting `**` would make a built client differ from the
 * server, so it is only reported.
 *
 * It does not reach the `Math` of another iframe. Games in one process share `Math`, so give each of them this line.
 */
import { replaceMath } from '@tickmesh/shared/internal'

replaceMath()

// What a minifier has done to these calls, it has also done to the game's. The digits begin their results.
if (/\*\*|\.0556|\.2955/.test(String(() => [Math.pow(0.3, 2.4), Math.sin(0.3)])))
  console.error(
    "NON_DETERMINISTIC: The minifier has replaced calls of Math, so this build may compute other results than the server. Add define: { Math: 'globalThis.Math' } to your bundler's options.",
  )
