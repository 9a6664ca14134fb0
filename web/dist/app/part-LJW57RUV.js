import{e as o,f as r,g as m}from"./part-RUZBSDQG.js";import"./part-Y5XWJ2LO.js";export{r as setNotifications,o as showNotification,m as useNotifications};
