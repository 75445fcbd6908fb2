/** What a browser runs for the variant with libraries. */

import { libraryHashes, WITH_LIBRARIES } from './libraries.ts'
import { recomputeTape } from './page.ts'

globalThis.recomputeWithLibraries = (json: string) => ({
  ...JSON.parse(recomputeTape(2, json, WITH_LIBRARIES)),
  libraries: libraryHashes(),
})
