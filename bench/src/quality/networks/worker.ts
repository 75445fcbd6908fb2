/** A child process that plays matches of `quality --network`. */
import { answerParent } from '../../parent.ts'
import { playPractice } from './target-practice.ts'

answerParent({ play: playPractice })
