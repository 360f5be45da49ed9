// It is the nonces of four busy keys, and takes a few megabytes.
const usualCapacity = 4096;

/** A Map that keeps only its newest entries. */
export class Recent<K, V> extends Map<K, V> {
  constructor(private readonly capacity: number = usualCapacity) {
    super();
  }

  override set(key: K, value: V): this {
    super.set(key, value);
    if (this.size > this.capacity) {
      this.delete(this.keys().next().value!);
    }
    return this;
  }
}
