import{e as o,f as r,g as m}from"./part-ABTGLPW2.js";import"./part-YFTMT4YQ.js";export{r as setNotifications,o as showNotification,m as useNotifications};
