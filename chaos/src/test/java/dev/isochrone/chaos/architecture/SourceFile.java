package dev.isochrone.chaos.architecture;

import java.net.URI;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;

/**
 * A source file as text.
 *
 * @param path from the root of the repository, with slashes
 */
record SourceFile(String path, String text) {

  boolean isTest() {
    return path.contains("/src/test/");
  }

  String directory() {
    return path.substring(0, path.lastIndexOf('/'));
  }

  JavaFileObject forCompiler() {
    return new SimpleJavaFileObject(URI.create(path), JavaFileObject.Kind.SOURCE) {
      @Override
      public String getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }
}
