package dev.isochrone.chaos.architecture;

import java.net.URI;
import java.util.regex.Pattern;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;

/**
 * A source file as text.
 *
 * @param path from the root of the repository, with slashes
 */
record SourceFile(String path, String text) {
  private static final Pattern NOT_CODE = Pattern.compile("|(import |//|/\\*\\*|\\* ).*|\\*/?");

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

  int lines() {
    return (int) text.lines().count();
  }

  /** The number of lines without imports, comments and blank lines. */
  int codeLines() {
    return (int) text.lines().filter(line -> !NOT_CODE.matcher(line.strip()).matches()).count();
  }
}
