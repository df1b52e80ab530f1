const LAZY: unique symbol = Symbol.for("slipway.Lazy");

export interface IAnyProducer {
  produce(): any;
}

/** A value that is computed when its containing object is rendered. */
export class Lazy {
  private readonly producer: IAnyProducer;

  /** Returns a placeholder for the result of `producer`, usable in place of any value. */
  static any(producer: IAnyProducer): any {
    return new Lazy(producer);
  }

  private constructor(producer: IAnyProducer) {
    this.producer = producer;
  }

  /** Calls the producer. The result is not cached. */
  produce(): any {
    return this.producer.produce();
  }

  /**
   * Whether `value` is a Lazy of this or of another copy of the library, cdk8s included: two copies have two classes.
   * @internal
   */
  static isLazy(value: object): value is Lazy {
    if (LAZY in value) return true;
    return value.constructor?.name === "Lazy" && typeof (value as Partial<Lazy>).produce === "function";
  }

  /**
   * Called by cdk8s's ImplicitTokenResolver, so that our Lazy also works in a cdk8s App.
   * @internal
   */
  resolve(): any {
    return this.produce();
  }
}

Object.defineProperty(Lazy.prototype, LAZY, { value: true });
