/**
 * The properties that the build of a page may rename: authors do not use them, they are neither sent nor stored, and the
 * browser defines none of them. tickmesh/test/vite/internal-names.test.ts checks that. A missing name only costs bytes.
 */
const NAMES = `
ackHoldMs ackTick acknowledge actAsRules actFor addPrior addSample afterSettle age ageModels also answered anyPresence
anyRemoved applyAll applyPresses arrive atOnce base baseCounters baseline baselineTick beforeSettle begin beginBody
beginPass beginTail behind bitWidth blocked bodyBytes boundTo burst byMotion byPress capacity changeTick
clearPresses coding column committedTick compose connectionChanged continueWith contradicts copyRows decay decodeBit
decodeBody decodeDirect decodeTail despawnedRow detachView differs doubt drawNewestTick drawnTick draws driftPpm
dropOld dropped droppedCommands droppedIndex earlier echo echoMs emitted entered errorBoundMs eventBits eventIndex
eventKey eventTick eventTicks eventUnkeyed expire fellIntoGap fillIn findNew firstInputTick flag flagsMoved forget
forgetAfter forgetPriors free fresh freshFlags fromTop giveBack goOn goesOn gotFull greet greeted guard hasOthers
hasPress heldView hiddenLevels holdMs holds hurry identity inStep inner inputTick inputView inputWidth isAhead
isAsPredicted isFirst isFreed isInPass isLate isLinked isOwing isProtected isSettled jump keep keepPass keyed known
lastMs latch lateShare latenessMs leadUpTo leads least levels limitCost limitMs limitTo linkReplaced listed listeners
live livesAt look lostShare maxAheadTicks maxMs maxPerTick meta minMs model modelCount models moreChanges moreEvents
most motionTypes movingMs needsFull networkChanged neutral newMask newer newest newestCounter newestHead
newestInputTick newestTick nextChange noteHead nothing observeLocalTime ofRoom offer offsetAt offsetMs offsetOf older
oldestTick onBytes onCorrection onEnd onFailed onGap onGivenUp onGone onGreeting onInterrupted onLocalStep onMargin
onOpen onPast onReady onRestored onSample onServer onServerTime onSimulated onSnapshot onSwitch onText onWait
onWelcome onWithdrawn opens ordinal original overflows overflowsOf overrun ownMoved ownerChanged ownerFields
ownerMoved owners pass past patch plain plan playUntil playback playerListeners predictedCount prediction predicts
prefersWebRtc pressOffsets pressStamp pressStamps pressTotals provisionalFrames publicSeed purpose quantile readHead
receive received records refusal repeatIfDue repeatMs repeatTest repeatTicks resets residual rest resumable
reuseRow reusedRows rowOf rowOffset rowWatcher run runTicks safetyMs saved seatBase seatBits seatChanged seatRows
seats secretDraws sendOffsetMs sendOne sendRest sendText sendTick sent sentAt sentInputs sentMs serverHas serverNow
session setLevels setNeutral setStamp settle settledCount sharedModels shortRooms side signedVarint skipTo skipToEnd
slew slotFor smoothing spawnByRules spawned staleCount stamp stampCodec stampOf stampOffset stampWidth stamps stand
standbys stands stirred strictInputs suspect suspectTypes tables tail tailAny tailBase tailModels tailPresses takeAll
takeId takeNew targetMs tentative tickAt tickLateMs tickZeroMs ticksPerSnapshot timeMs toNeutral told trend trends
tries typeIndex u16 u32 unowned untoldTicks untrained usePressed usedCount usedMask varint velocity viewAt views
viewsLocked waits wake watch whenReady whole wideCounters withdraw withdrawnCount words zero
`

export const INTERNAL_NAMES: ReadonlySet<string> = new Set(NAMES.trim().split(/\s+/))
