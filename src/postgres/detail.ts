/**
 * An event source too fine-grained for the trace and its digest. It costs almost nothing without
 * observers, and observers cannot change the run.
 */
export class Detail<Fields extends unknown[]> {
  /** Lets emitters skip computing the fields when there are no observers. */
  isObserved = false;
  private readonly observers: ((...fields: Fields) => void)[] = [];

  observe(observer: (...fields: Fields) => void): void {
    this.observers.push(observer);
    this.isObserved = true;
  }

  emit(...fields: Fields): void {
    if (this.isObserved) for (const observer of this.observers) observer(...fields);
  }
}
