import{a as o,b as r,c as m}from"./part-KOTAA7EU.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as parse,m as plain,r as starsToBold};
