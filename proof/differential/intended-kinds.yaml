cases:
- {case: 'Error\.errorCode', reason: Its feature gate is off in 1.34 and on since 1.35., source: feature gate MutableCSINodeAllocatableCount}
