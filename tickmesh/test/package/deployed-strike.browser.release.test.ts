import { deployedSuite } from './deployed-suite.ts'

deployedSuite('strike', ['compose', 'fly --postgres'])
