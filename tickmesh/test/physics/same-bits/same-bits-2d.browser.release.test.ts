import { testTenMinutes } from './ten-minutes.ts'

testTenMinutes(2)
