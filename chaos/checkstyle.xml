<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Limits for all Java sources (CONTRIBUTING.md). Layout is google-java-format's, correctness is Error Prone's. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="RegexpSingleline">
    <property name="format" value="\b(TODO|FIXME|XXX)\b(?!\(#\d+\))"/>
    <property name="message" value="Name the issue: TODO(#12)."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\b(Thread|TimeUnit\.\w+)(::sleep\b|\.sleep\()"/>
    <property name="message" value="Wait for a condition with a deadline instead of sleeping."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="@Disabled(?!\(&quot;)"/>
    <property name="message" value="Say why the test is disabled."/>
  </module>
</module>
