import { deployedSuite } from './deployed-suite.ts'

deployedSuite('quest', ['railway', 'render', 'render --postgres'], 'render')
