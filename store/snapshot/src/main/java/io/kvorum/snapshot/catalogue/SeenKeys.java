package io.kvorum.snapshot.catalogue;

import io.kvorum.model.Bytes;

/** A bounded set of 64-bit key hashes, used to count the keys of any snapshot in little memory. Not thread-safe. */
final class SeenKeys {
    private static final int LEAST_SLOTS = 1 << 12;
    /** The maximum number of slots, which take 32 MiB and hold two million keys. Further keys are not stored. */
    private static final int MAX_SLOTS = 1 << 22;

    private static final long FREE = 0;
    private static final long REMOVED = 1;

    private final int maxSlots;
    private long[] slots = new long[LEAST_SLOTS];
    /** The number of occupied slots. The slots of removed keys are reclaimed when the table is full. */
    private int used;

    private int alive;
    private boolean isFull;

    SeenKeys() {
        this(MAX_SLOTS);
    }

    /** @param maxSlots a power of two from {@value #LEAST_SLOTS} on; 8 bytes each */
    SeenKeys(int maxSlots) {
        this.maxSlots = maxSlots;
    }

    /** @return true if the key was not present */
    boolean add(Bytes key) {
        return add(hash(key));
    }

    private boolean add(long hash) {
        int at = slotOf(hash);
        if (slots[at] == hash) {
            return false;
        }
        if (used >= slots.length / 4 * 3) {
            boolean isCrowded = alive >= slots.length / 2;
            if (isCrowded && slots.length == maxSlots) {
                isFull = true;
                return true;
            }
            rebuild(isCrowded ? slots.length * 2 : slots.length);
            at = slotOf(hash);
        }
        slots[at] = hash;
        used++;
        alive++;
        return true;
    }

    /** @return true if the key was present */
    boolean remove(Bytes key) {
        long hash = hash(key);
        int at = slotOf(hash);
        if (slots[at] != hash) {
            return false;
        }
        slots[at] = REMOVED;
        alive--;
        return true;
    }

    /** Returns true if the capacity was exceeded, in which case the counts are too high. */
    boolean isFull() {
        return isFull;
    }

    /** The slot that contains the hash, or the free slot for it. */
    private int slotOf(long hash) {
        int at = (int) hash & (slots.length - 1);
        while (slots[at] != FREE && slots[at] != hash) {
            at = (at + 1) & (slots.length - 1);
        }
        return at;
    }

    private void rebuild(int length) {
        long[] before = slots;
        slots = new long[length];
        used = alive;
        for (long hash : before) {
            if (hash != FREE && hash != REMOVED) {
                slots[slotOf(hash)] = hash;
            }
        }
    }

    /** Computes FNV-1a with a final step that mixes the low bits. Never returns a reserved marker value. */
    private static long hash(Bytes key) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ (key.at(i) & 0xff)) * 0x100000001b3L;
        }
        hash ^= hash >>> 32;
        hash *= 0x9e3779b97f4a7c15L;
        hash ^= hash >>> 29;
        return hash == FREE || hash == REMOVED ? hash + 2 : hash;
    }
}
