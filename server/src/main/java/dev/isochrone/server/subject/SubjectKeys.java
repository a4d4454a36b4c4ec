package dev.isochrone.server.subject;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;

/** The subjects that a node knows, and their data keys. Thread-safe; never blocks. */
public interface SubjectKeys {
  /** For a node without controllers. */
  SubjectKeys NONE =
      new SubjectKeys() {
        @Override
        public Subjects subjects() {
          return Subjects.NONE;
        }

        @Override
        public Outcome<SubjectKey> key(Subject subject) {
          throw new IllegalArgumentException("there are no subjects");
        }
      };

  /** The subjects of the node's newest directory. */
  Subjects subjects();

  /** The key of a subject that is not erased; refused for later while the node lacks it. */
  Outcome<SubjectKey> key(Subject subject);
}
