import{a as o}from"./part-EJE5RC2W.js";import"./part-6Q4MTAEG.js";import"./part-5ILS6RDD.js";import"./part-MT7UFUZC.js";import"./part-6YIWYBP7.js";export{o as Devices};
